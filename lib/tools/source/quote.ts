/**
 * Defines a quote: one function of the user's source, as the plain data that
 * the terminal and the report render. A mark points to a line, and says what
 * happened there.
 */
import type { SourceMark } from "../diagnosis/story/story.ts";
import type { Quotable } from "./sources.ts";

/** A function with its marks. If a mark's source can't be shown, its quote has no lines. */
export interface Quote {
  /** The first mark, or else the place for which the function is quoted. */
  place: Quotable;
  /**
   * The title, such as "append" or "the poll handler". It is empty for code
   * outside of functions.
   */
  title: string;
  marks: readonly SourceMark[];
  lines: QuotedLine[];
}

/** One line of a quote. */
export interface QuotedLine {
  /** The line's number. */
  at: number;
  text: string;
  /** An ellipsis if the code after the line is left out, and otherwise empty. */
  fold: string;
  /** The number of times that the line ran, if that differs from the line above. "?" says that it is unknown. */
  count?: number | "?" | undefined;
  /** Further facts about the line's runs, such as "last ran at 0.25 s". */
  history?: string | undefined;
}

/** Returns the first mark that covers a line. */
export function markAt(
  marks: readonly SourceMark[],
  at: number,
): SourceMark | undefined {
  // Lines count from 1, so a mark without a line covers none.
  return marks.find(({ line = 0, firstLine = line, lastLine = line }) =>
    firstLine <= at && at <= lastLine
  );
}
