/** The width and the colours of a failure in the terminal. */
import { stripVTControlCharacters } from "node:util";
import { type Paint, PLAIN } from "../terminal/verdict_colour.ts";

/** A failure should fit a screen of this size. */
export const SCREEN = { columns: 100, rows: 30 };

export interface Style {
  isVerbose: boolean;
  paint: Paint;
  /** The width of the terminal. In a file or a pipe, sentences are not wrapped. */
  columns?: number | undefined;
  /** Its height. A story uses the rows that it has beyond those of {@linkcode SCREEN}. */
  rows?: number | undefined;
  /** The lines that are printed after the story. */
  below?: readonly string[];
  /** Whether the text is for a report, which quotes only the project's own files. */
  isShared?: boolean;
  /** Whether rows may be of any length. A report can't hide a secret that a line break splits. */
  isUnwrapped?: boolean;
  /** The row of a table that already has the node's error. */
  sameErrorAs?: string | undefined;
}

export const BRIEF: Style = { isVerbose: false, paint: PLAIN };

/** Returns the width of the timeline and of the source. */
export function widthOf(
  { columns = SCREEN.columns, isUnwrapped }: Style,
): number {
  return isUnwrapped ? Infinity : Math.max(60, Math.min(columns, 160));
}

/** Breaks a text at spaces, or else after commas, so that it fits a width. */
export function wrapped(text: string, width: number): string[] {
  const rows: string[] = [];
  let rest = text;
  while (rest.length > width) {
    // A count such as "<14 items>" stays together.
    const spaces = rest.slice(0, width + " items>".length).matchAll(
      / (?!items?>)/g,
    );
    const space = [...spaces].findLast(({ index }) => index <= width)?.index ??
      0;
    const comma = rest.lastIndexOf(",", width - 1) + 1;
    const end = [space, comma].find((at) => at > width / 2) ?? width;
    rows.push(rest.slice(0, end).trimEnd());
    rest = rest.slice(end).trimStart();
  }
  return [...rows, rest];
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

/** Counts the rows that some lines take on the screen. */
export function rowsOf(lines: readonly string[], style: Style): number {
  const { columns = SCREEN.columns } = style;
  return lines.reduce(
    (sum, line) =>
      sum +
      Math.max(1, Math.ceil(stripVTControlCharacters(line).length / columns)),
    0,
  );
}
