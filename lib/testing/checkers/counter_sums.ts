/** The values that a counter can have if some of its additions may not have happened. */
import { addToGroup, groupBy } from "../../util/group_by.ts";
import type { HistoryEntry } from "./history.ts";
import { type Incarnations, processOf } from "./incarnations.ts";

/**
 * The maximum number of sums to enumerate. Each uncertain addition can double the
 * number of possible sums.
 */
export const MAX_SUMS = 100_000;
/** The maximum number of pairs to add when combining two sets of sums. */
const MAX_PAIRS = 10_000_000;
/** The maximum distance between the least and the greatest sum of a crashed process. */
const MAX_SPAN = 1_000_000;

/** Returns the amount of an `add` operation, which may be negative. */
export function deltaOf(add: HistoryEntry): number {
  // The amount comes from the workload, not from a node, so it needs no check.
  return add.value as number;
}

/**
 * Returns all sums that the additions may lead to, or `undefined` if there are too many.
 *
 * @param adds The additions that were confirmed, or whose outcome is unknown.
 * @param incarnations Pass this if a crash may lose additions. A process (one run
 *   of a node between restarts) that crashed may then contribute any subtotal that
 *   it reached before the crash.
 */
export function possibleSums(
  adds: readonly HistoryEntry[],
  incarnations: Incarnations | undefined,
): Set<number> | undefined {
  let certainSum = 0;
  const uncertainDeltas: number[] = [];
  const byCrashedProcess = new Map<string, HistoryEntry[]>();
  for (const add of adds) {
    const mayBeLost = incarnations !== undefined &&
      !incarnations.processSurvived(add);
    // Incarnations count from 1, so 0 means that the node had not started yet.
    const isProcessKnown = add.incarnation !== undefined && add.incarnation > 0;
    if (mayBeLost && isProcessKnown) {
      addToGroup(byCrashedProcess, processOf(add), add);
    } else if (mayBeLost || add.status !== "ok") {
      uncertainDeltas.push(deltaOf(add));
    } else {
      certainSum += deltaOf(add);
    }
  }
  return sumChoices([
    [certainSum],
    ...bundle(uncertainDeltas).map((delta) => [0, delta]),
    ...Array.from(byCrashedProcess.values(), sumsUntilCrash),
  ]);
}

/**
 * Replaces equal amounts with a few bundles whose subsets have the same sums. For
 * example, ten times 1 becomes 1, 2, 4 and 3. Each amount costs a pass over all sums.
 */
function bundle(deltas: readonly number[]): number[] {
  const bundles: number[] = [];
  for (const [delta, equals] of groupBy(deltas, (delta) => delta)) {
    for (
      let size = 1, left = equals.length;
      left > 0;
      left -= size, size *= 2
    ) {
      bundles.push(delta * Math.min(size, left));
    }
  }
  return bundles;
}

/**
 * Returns every sum that results from picking one number from each list. For
 * example, [0, 1] and [0, 5] give 0, 5, 1 and 6. Returns `undefined` if there are
 * too many sums, or if a list is `undefined` because it was too large to compute.
 */
function sumChoices(
  lists: readonly (number[] | undefined)[],
): Set<number> | undefined {
  let sums = new Set([0]);
  for (const choices of lists) {
    if (choices === undefined) return undefined;
    if (sums.size * choices.length > MAX_PAIRS) return undefined;
    const extended = new Set<number>();
    for (const sum of sums) {
      for (const choice of choices) extended.add(sum + choice);
    }
    if (extended.size > MAX_SUMS) return undefined;
    sums = extended;
  }
  return sums;
}

/**
 * Returns the sums that a process may have had at any time, or `undefined` if they
 * are too far apart. Thousands of additions may be in flight at once, so this uses
 * bit sets, in which bit `i` stands for the sum `least + i`.
 */
function sumsUntilCrash(adds: readonly HistoryEntry[]): number[] | undefined {
  let least = 0;
  let greatest = 0;
  for (const delta of adds.map(deltaOf)) {
    least += Math.min(0, delta);
    greatest += Math.max(0, delta);
  }
  if (greatest - least > MAX_SPAN) return undefined;

  let sumBits = 1n << BigInt(-least); // the initial sum, 0
  for (const timeMs of peakTimes(adds)) {
    sumBits |= sumBitsAt(timeMs, adds, least);
  }
  return decodeSums(sumBits, least);
}

/**
 * Lists the sums in a bit set. For example, 0b101 with a `least` of -1 holds -1
 * and 1.
 */
function decodeSums(sumBits: bigint, least: number): number[] {
  const lowestBitFirst = [...sumBits.toString(2)].reverse();
  const sums: number[] = [];
  for (const [i, bit] of lowestBitFirst.entries()) {
    if (bit === "1") sums.push(least + i);
  }
  return sums;
}

/**
 * Returns the sums that are possible at `timeMs`: the completed additions plus any
 * subset of the additions in flight. Bit `i` of the result stands for the sum
 * `bitZeroSum + i`.
 */
function sumBitsAt(
  timeMs: number,
  adds: readonly HistoryEntry[],
  bitZeroSum: number,
): bigint {
  let lowest = 0;
  let sumBits = 1n; // bit `i` stands for the sum `lowest + i`
  for (const add of adds) {
    if (add.invokedAt > timeMs) continue;
    const delta = deltaOf(add);
    if (add.completedAt <= timeMs) {
      lowest += delta;
    } else {
      // An optional -3 equals a certain -3 and an optional +3, so all shifts go left.
      lowest += Math.min(0, delta);
      // Keep each sum so far, and add a copy that includes the optional amount.
      sumBits |= sumBits << BigInt(Math.abs(delta));
    }
  }
  // Renumber the bits, so that bit 0 stands for `bitZeroSum` instead of `lowest`.
  return sumBits << BigInt(lowest - bitZeroSum);
}

/**
 * Returns the times at which the number of additions in flight peaks. Any sum that
 * is possible between peaks is also possible at a peak, because the start of an
 * addition only adds possible sums, and its end only removes some.
 */
function peakTimes(adds: readonly HistoryEntry[]): number[] {
  const ends = adds.map((add) => ({ at: add.completedAt, isStart: false }));
  const starts = adds.map((add) => ({ at: add.invokedAt, isStart: true }));
  // The sort is stable, so ends come first at equal times.
  const events = [...ends, ...starts].sort((a, b) => a.at - b.at);
  const peaks = events.filter((event, i) => {
    const isFollowedByStart = events[i + 1]?.isStart === true;
    return event.isStart && !isFollowedByStart;
  });
  return peaks.map(({ at }) => at);
}
