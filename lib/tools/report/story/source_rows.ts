/** The source around the lines of a failure, for the terminal. */
import { isAbsolute, relative } from "node:path";
import { shortName } from "../../diagnosis/words/thread_lines.ts";
import { isInside } from "../../languages/shared/folders.ts";
import { isForeign, readOwnSource } from "../source/own_source.ts";
import { type Window, windowsOf } from "../source/windows.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import { type Style, widthOf } from "./style.ts";
import type { RunProgram, SourceMark } from "../../diagnosis/story/story.ts";
import { placeNamer } from "../source/place_namer.ts";

/** The first mark keeps this many lines around it before further marks are shown. */
const MAIN_CONTEXT = 8;
/** It gets this many even if the screen is full. */
const LEAST_CONTEXT = 3;
/** Without `--verbose`, up to this many places are shown. */
const MAX_PLACES = 3;

/** Matches the first line of an `if` with braces. Its block shares that row if the two fit this many characters. */
const SHORT_IF = /^\s*if\b.*\{$/;
const MAX_JOINED = 80;

/** Matches a name such as "main.func1.2", whose end only numbers a closure. */
const GO_CLOSURE = /^(.+?)(?:\.(?:func|gowrap|deferwrap)?\d+)+$/;

type LinesAt = (mark: SourceMark) => readonly string[] | undefined;

/**
 * Shows the first mark, the blocks that never ran, and as many others as fit.
 *
 * @param room The number of rows that are left on the screen.
 */
export function sourceRows(
  all: readonly SourceMark[],
  program: RunProgram,
  room: number,
  style: Style,
): string[] {
  const marks = all.filter(({ file, line }) => file && line).map((mark) =>
    style.isShared && mark.code && isForeign(mark, program)
      ? { ...mark, code: "…" }
      : mark
  );
  const linesAt = readerOf(program);
  const nameOf = namerOf(marks, style);
  const rowsIn = (window: Window) =>
    windowRows(window, marks, linesAt, nameOf, style);
  const fitted = (chosen: readonly SourceMark[], leastContext: number) =>
    windowsOf(chosen, linesAt, {
      room,
      rowsOf: (window) => rowsIn(window).length,
      mainMarks: 1,
      leastContext,
      maxGap: 1,
    }).flatMap(rowsIn);
  if (style.isVerbose) return fitted(marks, 2 * MAIN_CONTEXT);
  const chosen = [
    ...marks.filter(({ tone }) => tone === "blamed").slice(0, 1),
    ...marks.filter(({ tone }) => tone === "unused"),
  ];
  if (chosen.length === 0) return [];
  const others = marks.filter((one) =>
    !chosen.includes(one) && !one.isShared &&
    (one.tone === "blamed" || one.kind === "caller")
  );
  for (const mark of others.slice(0, MAX_PLACES - 1)) {
    if (fitted([...chosen, mark], MAIN_CONTEXT).length <= room) {
      chosen.push(mark);
    }
  }
  return fitted(chosen, LEAST_CONTEXT);
}

/**
 * Names places by paths that an editor can open. In a file or a pipe, a source
 * outside the working directory gets only a short name.
 */
function namerOf(
  marks: readonly SourceMark[],
  { columns }: Style,
): (mark: SourceMark) => string {
  const shortNameOf = placeNamer(marks);
  return (mark) => {
    const { file = "", line } = mark;
    const getsPath = isAbsolute(file) &&
      (columns !== undefined || isInside(".", file));
    return getsPath ? `${relative(".", file)}:${line}` : shortNameOf(mark);
  };
}

function readerOf(program: RunProgram): LinesAt {
  const files = new Map<string, ReturnType<typeof readOwnSource>>();
  return ({ file, line, lack, code }) => {
    if (!files.has(file!)) files.set(file!, readOwnSource(file!, program));
    const source = files.get(file!)!;
    if (lack || typeof source === "string") return undefined;
    const isSure = !source.mayDiffer || code !== undefined;
    return isSure && line! <= source.lines.length ? source.lines : undefined;
  };
}

/** @param marks All marks. Those that fall into the window get their remarks, too. */
function windowRows(
  { marks: chosen, from, to }: Window,
  marks: readonly SourceMark[],
  linesAt: LinesAt,
  nameOf: (mark: SourceMark) => string,
  style: Style,
): string[] {
  const { paint } = style;
  const [first] = chosen;
  const name = shortName(first!).replace(GO_CLOSURE, "a closure of $1");
  const caller = marks[marks.indexOf(first!) + 1];
  const heading = `  ${paint(plainText(nameOf(first!)), "place")}` +
    plainText(name ? `, in ${name}` : "") +
    (caller?.kind === "caller" && !caller.isShared
      ? `, called from ${paint(plainText(nameOf(caller)), "place")}`
      : "");
  const source = linesAt(first!);
  if (source === undefined) {
    const code = first!.code ? `  ${plainText(first!.code)}` : "";
    return [`${heading}${code}  ${remarkOf([first!], style)}`];
  }
  const own = marks.filter((mark) =>
    linesAt(mark) === source && mark.line! >= from &&
    (chosen.includes(mark) || mark.kind !== "caller")
  );
  const markAt = (at: number) =>
    own.find(({ line, firstLine = line, lastLine = line }) =>
      firstLine! <= at && at <= lastLine!
    );
  const lines = condensed(source, from, to, markAt);
  const indent = Math.min(...lines.map(({ text }) => text.search(/\S/)));
  const digits = String(to).length;
  const width = widthOf(style) - digits - 7;
  return [
    heading,
    ...lines.flatMap(({ at, text }) => {
      const covering = markAt(at);
      const here = own.filter(({ line }) => line === at);
      const code = text.length - indent > width
        ? `${text.slice(indent, indent + width - 1)}…`
        : text.slice(indent);
      const number = `${String(at).padStart(digits)} |`;
      if (!covering) return `    ${paint(number, "soft")} ${code}`;
      const row = `  ${paint(`> ${number}`, toneOf(covering))} ${code}`;
      if (here.length === 0) return row;
      const remark = remarkOf(here, style);
      if (code.length + wordsOf(here).length + 4 <= width) {
        return `${row}  ${remark}`;
      }
      if (here.every(({ isInTimeline }) => isInTimeline)) return row;
      const under = " ".repeat(code.search(/\S/));
      return [
        row,
        `    ${paint(`${" ".repeat(digits)} |`, "soft")} ${under}${
          remarkOf(here, style, "^")
        }`,
      ];
    }),
  ];
}

/** Leaves out blank lines, and puts an `if` with one short statement into one row. */
function condensed(
  source: readonly string[],
  from: number,
  to: number,
  markAt: (at: number) => SourceMark | undefined,
): { at: number; text: string }[] {
  const textAt = (at: number) =>
    source[at - 1]!.replaceAll("\t", "  ").trimEnd();
  const lines = [];
  for (let at = from; at <= to; at++) {
    const text = textAt(at);
    const block = at + 2 <= to && !markAt(at + 1) &&
      [text, textAt(at + 1).trim(), textAt(at + 2).trim()].join(" ");
    const isShort = block && SHORT_IF.test(text) &&
      textAt(at + 2).trim() === "}" &&
      block.trim().length <= MAX_JOINED && !/\/\/|#/.test(block);
    if (text !== "") lines.push({ at, text: isShort ? block : text });
    if (isShort) at += 2;
  }
  return lines;
}

function wordsOf(marks: readonly SourceMark[]): string {
  const texts = marks.map(({ label, brief = label }) => brief);
  return plainText([...new Set(texts)].slice(0, 2).join("; "));
}

function remarkOf(
  marks: readonly SourceMark[],
  { paint }: Style,
  pointer = "←",
): string {
  return paint(`${pointer} ${wordsOf(marks)}`, toneOf(marks[0]!));
}

function toneOf({ tone }: SourceMark): "invalid" | "unknown" | "place" {
  return tone === "blamed"
    ? "invalid"
    : tone === "unused"
    ? "unknown"
    : "place";
}
