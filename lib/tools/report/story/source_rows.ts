/** The functions of a failure, for the terminal. */
import { isAbsolute, relative } from "node:path";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type {
  RunProgram,
  SourceMark,
  Story,
} from "../../diagnosis/story/story.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import { isForeign, readOwnSource } from "../source/own_source.ts";
import { placeNamer } from "../source/place_namer.ts";
import {
  markAt,
  type Quotable,
  type Quote,
  quotesOf,
  type Space,
} from "../source/quotes.ts";
import { type Style, widthOf, wrapped } from "./style.ts";
import { isInside } from "../../languages/shared/folders.ts";

/** These match the first and the last line of a block that may share one row of at most this length. */
const CONDITION = /^\s*(if|elif|else|except)\b.*[{:]$/;
const LIST = /([([]|\S\{|[=,] \{)$/;
const CLOSING = /^\s*[)\]}]+[;,]?$/;
const MAX_JOINED = 90;

/** @param space The number of rows that are left on the screen, and whether to save them. */
export function sourceRows(
  { places, functions, program }: Pick<
    Story,
    "places" | "functions" | "program"
  >,
  space: Pick<Space, "room" | "isTight">,
  style: Style,
): string[] {
  const marks = places
    .filter(({ file, line }) => file && line)
    .map((mark) =>
      style.isShared && mark.code && isForeign(mark, program)
        ? { ...mark, code: "…" }
        : mark
    );
  const nameOf = namerOf([...marks, ...functions], style);
  const rowsIn = (quote: Quote) => quoteRows(quote, nameOf(quote.place), style);
  return quotesOf(marks, functions, {
    ...space,
    rowsOf: (quote) => rowsIn(quote).length,
    linesAt: readerOf(program),
  }).flatMap(rowsIn);
}

/**
 * Names places by paths that an editor can open. In a file or a pipe, a source
 * outside the working directory gets only a short name.
 */
function namerOf(
  places: readonly Quotable[],
  { columns }: Style,
): (place: Quotable) => string {
  const shortNameOf = placeNamer(places);
  return (place) => {
    const { file = "", line } = place;
    const getsPath = isAbsolute(file) &&
      (columns !== undefined || isInside(".", file));
    return getsPath ? `${relative(".", file)}:${line}` : shortNameOf(place);
  };
}

function readerOf(program: RunProgram): Space["linesAt"] {
  const files = new Map<string, ReturnType<typeof readOwnSource>>();
  return ({ file = "", line = 0, lack, code }) => {
    const source = getOrInsert(files, file, () => readOwnSource(file, program));
    if (lack || typeof source === "string") return undefined;
    const isSure = !source.mayDiffer || code !== undefined;
    return isSure && line <= source.lines.length ? source.lines : undefined;
  };
}

function quoteRows(
  quote: Quote,
  name: string,
  style: Style,
): string[] {
  const { paint } = style;
  const { place, title, marks } = quote;
  const lines = condensed(quote);
  const hasTitle = title && `  ${name}, in ${title}`.length <= widthOf(style);
  const heading = `  ${paint(plainText(name), "place")}` +
    (hasTitle ? `, in ${plainText(title)}` : "");
  if (lines.length === 0) {
    const code = place.code ? `  ${plainText(place.code)}` : "";
    return [`${heading}${code}  ${remarkOf(marks, style)}`];
  }
  const indent = Math.min(...lines.map(({ text }) => depthOf(text)));
  const digits = String(lines.at(-1)!.at).length;
  const width = widthOf(style) - digits - 7;
  const margin = `    ${paint(`${" ".repeat(digits)} |`, "soft")} `;
  const rows = lines.flatMap(({ at, text }) => {
    const code = codeRows(text.slice(indent), width);
    const here = marks.filter(({ line }) => line === at);
    if (
      here.length > 0 && code.at(-1)!.length + wordsOf(here).length + 4 <= width
    ) {
      code.push(`${code.pop()}  ${remarkOf(here, style)}`);
    } else if (here.some(({ isInTimeline }) => !isInTimeline)) {
      code.push(
        " ".repeat(depthOf(code[0]!)) + remarkOf(here, style, "^"),
      );
    }
    const number = `${String(at).padStart(digits)} |`;
    const covering = markAt(marks, at);
    const start = covering
      ? `  ${paint(`> ${number}`, toneOf(covering))} `
      : `    ${paint(number, "soft")} `;
    return code.map((text, row) => (row === 0 ? start : margin) + text);
  });
  return [heading, ...rows];
}

/** Puts a short `if` with one statement, or a short list, into one row. */
function condensed({ lines, marks }: Quote): { at: number; text: string }[] {
  const left = lines.map(({ at, text, fold }) => ({
    at,
    text: text.replaceAll("\t", "  ").trimEnd() + fold,
  }));
  const rows = [];
  while (left.length > 0) {
    const { at, text } = left.shift()!;
    const end = left.findIndex((one) => depthOf(one.text) <= depthOf(text));
    const inner = end === -1 ? left.length : end;
    const block = left.slice(
      0,
      CLOSING.test(left[inner]?.text ?? "") &&
        depthOf(left[inner]!.text) === depthOf(text)
        ? inner + 1
        : inner,
    );
    const joined = [text, ...block.map((one) => one.text.trim())].join(" ");
    const isShort = (CONDITION.test(text)
      ? inner === 1 && !left[1]?.text.includes("} else")
      : LIST.test(text)) &&
      joined.length <= MAX_JOINED && !/\/\/|#|[{:] ⋯/.test(joined) &&
      block.every((one, i) =>
        one.at === at + i + 1 && !markAt(marks, one.at)
      );
    if (isShort) left.splice(0, block.length);
    rows.push({ at, text: isShort ? joined : text });
  }
  return rows;
}

function depthOf(text: string): number {
  return text.search(/\S|$/);
}

/** Wraps a long line, and indents the rest of it. */
function codeRows(code: string, width: number): string[] {
  if (code.length <= width) return [code];
  const [first = ""] = wrapped(code, width);
  const indent = " ".repeat(Math.min(depthOf(code) + 4, width / 2));
  const rest = wrapped(code.slice(first.length).trim(), width - indent.length);
  return [first, ...rest.map((text) => indent + text)];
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
