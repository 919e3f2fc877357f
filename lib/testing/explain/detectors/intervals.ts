/** Measures the rhythm in which a node sends messages. */
import type { TracedMessage } from "../messages/message.ts";

/**
 * A message that leaves within this time of an input is attributed to it, not
 * to a timer.
 */
const IMMEDIATE_MS = 20;
/**
 * Gaps are steady if their interquartile range is below this share of their
 * median.
 */
const MAX_JITTER = 0.25;

/** Returns the times between the sending of consecutive messages, in ms. */
export function measureGaps(messages: readonly TracedMessage[]): number[] {
  const gapsMs: number[] = [];
  let previousMs: number | undefined;
  for (const { sentMs } of messages) {
    if (previousMs !== undefined) gapsMs.push(sentMs - previousMs);
    previousMs = sentMs;
  }
  return gapsMs;
}

/**
 * Returns the quartiles of some numbers. Without any numbers, all three are 0.
 */
export function computeQuartiles(
  numbers: readonly number[],
): { lower: number; median: number; upper: number } {
  const sorted = numbers.toSorted((a, b) => a - b);
  const at = (share: number) => sorted[Math.floor(sorted.length * share)] ?? 0;
  return { lower: at(0.25), median: at(0.5), upper: at(0.75) };
}

/**
 * Returns the median time between messages in ms, if it is as steady as a
 * timer.
 */
export function findSteadyInterval(
  messages: readonly TracedMessage[],
): number | undefined {
  const { lower, median, upper } = computeQuartiles(measureGaps(messages));
  return upper - lower < MAX_JITTER * median ? median : undefined;
}

/** Whether a node sent a message immediately after an input had reached it. */
export function isSentRightAfter(
  { src, sentMs }: TracedMessage,
  input: TracedMessage,
): boolean {
  return input.dest === src && input.arrivedMs <= sentMs &&
    sentMs < input.arrivedMs + IMMEDIATE_MS;
}
