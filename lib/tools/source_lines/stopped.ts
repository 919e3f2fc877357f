/** Decides whether something that kept happening has stopped. */

/** A shorter silence proves nothing, however frequent the events were. */
const MIN_SILENCE_MS = 1000;

/** The runs of a source line, or the messages of a sender. */
export interface Series {
  count: number;
  firstMs: number;
  lastMs: number;
}

/** Whether the silence from a series' last event to a time is longer than `gaps` of its usual gaps. */
export function hasStopped(
  { count, firstMs, lastMs }: Series,
  atMs: number,
  gaps: number,
): boolean {
  const usualGapMs = count > 1 ? (lastMs - firstMs) / (count - 1) : 0;
  return atMs - lastMs > Math.max(MIN_SILENCE_MS, gaps * usualGapMs);
}

/** A timer has stopped if it has missed this many of its turns. */
export const TIMER_GAPS = 3;
