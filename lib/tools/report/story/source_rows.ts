/** The functions of a failure, for the terminal. */
import { isAbsolute, relative } from "node:path";
import { memoized } from "../../../util/memoized.ts";
import type {
  RunProgram,
  SourceMark,
  Story,
} from "../../diagnosis/story/story.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import {
  isForeign,
  NO_SOURCE,
  readOwnSource,
} from "../../source/own_source.ts";
import { placeNamer } from "../../source/place_namer.ts";
import {
  markAt,
  type Quotable,
  type Quote,
  type Quotes,
  quotesOf,
  type Space,
} from "../../source/quotes.ts";
import { type Style, widthOf, wrapped } from "./style.ts";
import { depthOf, joinShortBlocks } from "./short_blocks.ts";
import { isInside } from "../../languages/shared/folders.ts";

const MAY_DIFFER =
  "A script started the program, so this file may have changed since its build.";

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
  const read = readerOf(program);
  const linesAt = (place: Quotable) => {
    const lines = read(place);
    return typeof lines === "string" ? undefined : lines;
  };
  const rowsOf = (quote: Quote) => rowsIn(quote).length;
  const fit = (room: number) =>
    quotesOf(marks, functions, { ...space, room, rowsOf, linesAt });
  const { shown, leftOut } = fit(space.room);
  if (leftOut.length > 0) {
    const tighter = fit(space.room - 1);
    const row = leftOutRow(tighter.leftOut, [...marks, ...functions], style);
    return [...tighter.shown.flatMap(rowsIn), ...row];
  }
  const rows = shown.flatMap(rowsIn);
  const [first] = [...shown.map(({ place }) => place), ...functions];
  const lack = first && read(first);
  const hasLines = shown.some(({ lines }) => lines.length > 0);
  if (hasLines || typeof lack !== "string") return rows;
  return [...rows, style.paint(`  ${lack}`, "soft")];
}

/**
 * Names as many of the functions that got no room as fit into one row.
 *
 * @param places All places of the story. If they have one file, its name is left out.
 */
function leftOutRow(
  functions: Quotes["leftOut"],
  places: readonly Quotable[],
  style: Style,
): string[] {
  const hasOneFile = new Set(places.map(({ file }) => file)).size === 1;
  const nameOf = placeNamer(places);
  const names = functions.map(({ place, title }) => {
    const where = hasOneFile ? `line ${place.line}` : nameOf(place);
    return plainText(title ? `${title} (${where})` : where);
  });
  const rowWith = (count: number) => {
    const rest = count < names.length
      ? `, and ${names.length - count} more`
      : "";
    return `  Not shown: ${names.slice(0, count).join(", ")}${rest}`;
  };
  let count = names.length;
  while (count > 1 && rowWith(count).length > widthOf(style)) count--;
  return count > 0 ? [style.paint(rowWith(count), "soft")] : [];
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

/** Returns a function that gives the lines of a place's file, or the reason why they can't be quoted. */
function readerOf(
  program: RunProgram,
): (place: Quotable) => readonly string[] | string {
  const read = memoized((file: string) => readOwnSource(file, program));
  return ({ file = "", line = 0, lack, code }) => {
    const source = read(file);
    if (typeof source === "string") return NO_SOURCE[source];
    if (lack) return NO_SOURCE[lack];
    if (line > source.lines.length) return NO_SOURCE.changed;
    return source.mayDiffer && code === undefined ? MAY_DIFFER : source.lines;
  };
}

function quoteRows(
  quote: Quote,
  name: string,
  style: Style,
): string[] {
  const { paint } = style;
  const { place, title, marks } = quote;
  const lines = joinShortBlocks(quote);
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
