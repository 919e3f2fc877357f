/** A quote of the user's source, as the plain data that renderers get. */
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { Quotable } from "./sources.ts";

export interface NamedFunction {
  place: Quotable;
  /** Such as "append" or "the poll handler". It is empty for code outside of functions. */
  title: string;
}

/**
 * A function with its marks. Its place is the first mark, or else its first line.
 * A mark whose source can't be shown gets a quote without lines.
 */
export interface Quote extends NamedFunction {
  marks: readonly SourceMark[];
  lines: QuotedLine[];
}

export interface QuotedLine {
  /** The line's number. */
  at: number;
  text: string;
  /** An ellipsis if the code after the line is left out, and otherwise empty. */
  fold: string;
  /** The next line, if that is left out and only closes a block. */
  closer: string | undefined;
}

/** Returns the first mark that covers a line. */
export function markAt(
  marks: readonly SourceMark[],
  at: number,
): SourceMark | undefined {
  return marks.find(({ line = 0, firstLine = line, lastLine = line }) =>
    firstLine <= at && at <= lastLine
  );
}
