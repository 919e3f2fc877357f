/** Prefix sums of a counter's additions, for lookups by time in O(log n). */
import { deltaOf } from "./counter_sums.ts";
import type { HistoryEntry } from "./history.ts";

/** The separate sums of the positive and the negative additions. */
export interface Totals {
  positive: number;
  negative: number;
}

/** The totals before the first addition. */
export const ZERO_TOTALS: Readonly<Totals> = { positive: 0, negative: 0 };

/** The totals of some additions up to any time. */
export class RunningTotals {
  /** The totals after each addition, ordered by time. */
  readonly #steps: (Totals & { time: number })[] = [];

  /** @param timeField The time from which an addition counts. */
  constructor(
    adds: readonly HistoryEntry[],
    timeField: "invokedAt" | "completedAt",
  ) {
    let positive = 0;
    let negative = 0;
    for (const add of adds.toSorted((a, b) => a[timeField] - b[timeField])) {
      positive += Math.max(0, deltaOf(add));
      negative += Math.min(0, deltaOf(add));
      this.#steps.push({ time: add[timeField], positive, negative });
    }
  }

  /** Returns the totals up to a time, with or without the additions at exactly that time. */
  until(time: number, bound: "inclusive" | "exclusive"): Readonly<Totals> {
    let totals = ZERO_TOTALS;
    let low = 0;
    let high = this.#steps.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const step = this.#steps[middle]!;
      const isIncluded = bound === "inclusive"
        ? step.time <= time
        : step.time < time;
      if (isIncluded) {
        totals = step;
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return totals;
  }
}
