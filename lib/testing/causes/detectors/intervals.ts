/**
 * Measures message timing, to tell periodic messages from reactions to input.
 */
import type { TracedMessage } from "../messages/message.ts";

/**
 * A message sent within this time of an input is considered a reaction to that
 * input rather than to a timer. This is tighter than `REACTION_MS`, which must
 * cover even a slow reaction: here, timing is the evidence, and a longer time
 * would let more ticks of a timer pass for reactions.
 */
const MAX_REACTION_DELAY_MS = 20;
/**
 * The gaps between messages count as steady if their interquartile range is
 * below this fraction of their median.
 */
const MAX_JITTER = 0.25;

/** Returns the gaps between the send times of consecutive messages, in ms. */
export function measureGaps(messages: readonly TracedMessage[]): number[] {
  const gapsMs: number[] = [];
  let previousMs: number | undefined;
  for (const { sentMs } of messages) {
    if (previousMs !== undefined) gapsMs.push(sentMs - previousMs);
    previousMs = sentMs;
  }
  return gapsMs;
}

/** Returns the quartiles of `numbers`. All three are 0 for an empty array. */
export function computeQuartiles(
  numbers: readonly number[],
): { lower: number; median: number; upper: number } {
  const sorted = numbers.toSorted((a, b) => a - b);
  const quantile = (fraction: number) =>
    sorted[Math.floor(sorted.length * fraction)] ?? 0;
  return {
    lower: quantile(0.25),
    median: quantile(0.5),
    upper: quantile(0.75),
  };
}

/**
 * Returns the median gap between messages in ms. Returns `undefined` if there
 * are no gaps, if their median is 0, or if they are too irregular to come from
 * a timer.
 */
export function findSteadyInterval(
  messages: readonly TracedMessage[],
): number | undefined {
  const { lower, median, upper } = computeQuartiles(measureGaps(messages));
  return upper - lower < MAX_JITTER * median ? median : undefined;
}

/**
 * Whether a node sent `output` within {@linkcode MAX_REACTION_DELAY_MS} of
 * receiving `input`.
 */
export function isSentRightAfter(
  output: TracedMessage,
  input: TracedMessage,
): boolean {
  return input.dest === output.src && input.arrivedMs <= output.sentMs &&
    output.sentMs < input.arrivedMs + MAX_REACTION_DELAY_MS;
}
