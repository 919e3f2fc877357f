/** Counts the spans of time that cover each of many periods, without comparing all pairs. */
import { countLeading } from "./count_leading.ts";

/** A span of time in ms. Its bounds may be infinite, and in either order. */
export interface Span {
  from: number;
  until: number;
}

/**
 * Returns, for each period, the number of spans that begin at or before its `from`,
 * and end after its `until`. It takes O(n log n) steps.
 */
export function countCovering(
  spans: readonly Span[],
  periods: readonly Span[],
): number[] {
  const byStart = spans.toSorted(compareStarts);
  const ends = Float64Array.from(spans, ({ until }) => until).sort();
  /** Returns the number of spans that end at or before a time. */
  const rankOf = (ms: number) => countLeading(ends, (end) => end <= ms);
  const begunEnds = new RankCounter(ends.length);
  const counts = periods.map(() => 0);
  const inOrder = periods.map((period, index) => ({ ...period, index }))
    .sort(compareStarts);
  let begun = 0;
  for (const { from, until, index } of inOrder) {
    for (; begun < byStart.length && byStart[begun]!.from <= from; begun++) {
      begunEnds.add(rankOf(byStart[begun]!.until));
    }
    counts[index] = begun - begunEnds.countUpTo(rankOf(until));
  }
  return counts;
}

/** Compares without subtracting, because the difference of two infinite times is NaN. */
function compareStarts(a: Span, b: Span): number {
  return a.from < b.from ? -1 : Number(a.from > b.from);
}

/** Counts ranks from 1 upwards in a Fenwick tree, where each cell sums up a range of them. */
class RankCounter {
  readonly #cells: Uint32Array;

  constructor(maxRank: number) {
    this.#cells = new Uint32Array(maxRank + 1);
  }

  add(rank: number): void {
    for (let i = rank; i < this.#cells.length; i += i & -i) this.#cells[i]!++;
  }

  countUpTo(rank: number): number {
    let count = 0;
    for (let i = rank; i > 0; i -= i & -i) count += this.#cells[i]!;
    return count;
  }
}
