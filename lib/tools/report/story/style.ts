/**
 * Defines how a failure is printed in the terminal: the width, the colours, and
 * the wrapping of long lines.
 */
import { type Paint, PLAIN } from "../terminal/verdict_colour.ts";

/** The width of the timeline and of the source in a file or a pipe, and its limits in a terminal. */
const WIDTH = { usual: 100, least: 60, most: 160 };
/** Matches a space, except that in a count such as "<14 items>", which stays together. */
const BREAKABLE_SPACE = / (?!items?>)/g;

/** The settings for printing a verdict. */
export interface Style {
  isVerbose: boolean;
  paint: Paint;
  /** The width of the terminal. In a file or a pipe, sentences are not wrapped. */
  columns?: number | undefined;
  /** Whether the text is for a report, which quotes only the project's own files. */
  isShared?: boolean;
  /** Whether rows may be of any length. A report can't hide a secret that a line break splits. */
  isUnwrapped?: boolean;
  /** The row of a table that already has the node's error. */
  sameErrorAs?: string | undefined;
}

/** The style without colours and without the details of `--verbose`. */
export const BRIEF: Style = { isVerbose: false, paint: PLAIN };

/** Returns the width of the timeline and of the source. */
export function widthOf(
  { columns = WIDTH.usual, isUnwrapped }: Style,
): number {
  if (isUnwrapped) return Infinity;
  return Math.max(WIDTH.least, Math.min(columns, WIDTH.most));
}

/** Breaks a text at spaces, or else after commas, so that it fits a width. */
export function wrapped(text: string, width: number): string[] {
  const rows: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const end = findBreak(rest, width);
    rows.push(rest.slice(0, end).trimEnd());
    rest = rest.slice(end).trimStart();
  }
  return [...rows, rest];
}

/** Returns the length of a long text's first row. A break in the first half of the row would waste too much. */
function findBreak(text: string, width: number): number {
  // `BREAKABLE_SPACE` must see what follows a space at the very end of the row.
  const start = text.slice(0, width + " items>".length);
  const spaces = [...start.matchAll(BREAKABLE_SPACE)].map(({ index }) => index);
  const atSpace = spaces.findLast((index) => index <= width) ?? 0;
  const afterComma = text.lastIndexOf(",", width - 1) + 1;
  return [atSpace, afterComma].find((end) => end > width / 2) ?? width;
}

/** Wraps a sentence at the width of the terminal, and indents its further rows. */
export function sentenceRows(
  text: string,
  { columns }: Pick<Style, "columns">,
): string[] {
  if (columns === undefined) return [text];
  const [first = "", ...rest] = wrapped(text, columns);
  if (rest.length === 0) return [first];
  const more = wrapped(
    text.slice(first.length).trimStart(),
    Math.max(1, columns - 2),
  );
  return [first, ...more.map((row) => `  ${row}`)];
}

/** Puts a blank row before each part that isn't empty. */
export function spaced(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((part) => part.length > 0 ? ["", ...part] : []);
}
