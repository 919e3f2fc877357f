/** Prefix sums of a counter's additions, for lookups by time in O(log n). */
import { deltaOf } from "./counter_sums.ts";
import type { HistoryEntry } from "./history.ts";

/** The separate sums of the positive and the negative additions. */
export interface Totals {
  positive: number;
  negative: number;
}

/** The totals up to and including an addition at `timeMs`. */
interface PrefixSum extends Totals {
  timeMs: number;
}

/** The totals before the first addition. */
export const ZERO_TOTALS: Readonly<Totals> = { positive: 0, negative: 0 };

/** Answers queries for the totals of all additions up to a given time. */
export class RunningTotals {
  /** The totals after each addition, ordered by time. */
  readonly #prefixSums: PrefixSum[] = [];

  /**
   * @param timeField Selects whether an addition counts from its request or its
   * reply.
   */
  constructor(
    adds: readonly HistoryEntry[],
    timeField: "invokedAt" | "completedAt",
  ) {
    let positive = 0;
    let negative = 0;
    for (const add of adds.toSorted((a, b) => a[timeField] - b[timeField])) {
      positive += Math.max(0, deltaOf(add));
      negative += Math.min(0, deltaOf(add));
      this.#prefixSums.push({ timeMs: add[timeField], positive, negative });
    }
  }

  /**
   * Returns the totals up to `timeMs`, by binary search. `bound` determines whether
   * additions at exactly `timeMs` are included.
   */
  until(timeMs: number, bound: "inclusive" | "exclusive"): Readonly<Totals> {
    let totals = ZERO_TOTALS;
    let low = 0;
    let high = this.#prefixSums.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const prefixSum = this.#prefixSums[middle]!;
      const isIncluded = bound === "inclusive"
        ? prefixSum.timeMs <= timeMs
        : prefixSum.timeMs < timeMs;
      if (isIncluded) {
        totals = prefixSum;
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return totals;
  }
}
