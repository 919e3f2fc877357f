/** Ranges of source lines. */

/** Consecutive lines, including both ends. */
export interface Span {
  from: number;
  to: number;
}

/** Whether a span contains a line. */
export function isWithin(line: number, { from, to }: Span): boolean {
  return from <= line && line <= to;
}

/** Returns the numbers of a span's lines. */
export function linesOf({ from, to }: Span): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}
