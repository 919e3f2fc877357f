/**
 * Defines how a failure is printed in the terminal: the width, the colours, and
 * the wrapping of long lines.
 */
import { wrap } from "../../../util/wrap.ts";
import { type Paint, PLAIN } from "../terminal/verdict_colour.ts";

/** The width of the timeline and of the source in a file or a pipe, and its limits in a terminal. */
const WIDTH = { usual: 100, least: 60, most: 160 };

/** The settings for printing a verdict. */
export interface Style {
  isVerbose: boolean;
  paint: Paint;
  /** The width of the terminal. In a file or a pipe, sentences are not wrapped. */
  columns?: number | undefined;
  /** Whether the text is for a report, which quotes only the project's own files. */
  isShared?: boolean;
  /** The row of a table that already has the node's error. */
  sameErrorAs?: string | undefined;
}

/** The style without colours and without the details of `--verbose`. */
export const BRIEF: Style = { isVerbose: false, paint: PLAIN };

/** Returns the width of the timeline and of the source. */
export function widthOf(
  { columns = WIDTH.usual }: Style,
): number {
  return Math.max(WIDTH.least, Math.min(columns, WIDTH.most));
}

/** Wraps a sentence at the width of the terminal, and indents its further rows. */
export function sentenceRows(
  text: string,
  { columns }: Pick<Style, "columns">,
): string[] {
  if (columns === undefined) return [text];
  const [first = "", ...rest] = wrap(text, columns);
  if (rest.length === 0) return [first];
  const more = wrap(
    text.slice(first.length).trimStart(),
    Math.max(1, columns - 2),
  );
  return [first, ...more.map((row) => `  ${row}`)];
}

/** Puts a blank row before each part that isn't empty. */
export function spaced(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((part) => part.length > 0 ? ["", ...part] : []);
}
