/** The order of operations in time. */
import type { HistoryEntry } from "../history.ts";

/** The time from an operation's request to its reply. */
type Interval = Pick<HistoryEntry, "invokedAt" | "completedAt">;

/** Two operations, of which the first was answered before the second was requested. */
export type OrderedPair<T> = [before: T, after: T];

/** The start or the end of an operation. */
interface Boundary<T> {
  at: number;
  entry: T;
  isStart: boolean;
}

/**
 * Returns the starts and ends of operations, ordered by time. An operation
 * without a reply has no end.
 */
export function startsAndEnds<T extends Interval>(
  entries: readonly T[],
): Boundary<T>[] {
  const starts = entries.map((entry) => ({
    at: entry.invokedAt,
    entry,
    isStart: true,
  }));
  const ends = entries.filter(({ completedAt }) => completedAt < Infinity)
    .map((entry) => ({ at: entry.completedAt, entry, isStart: false }));
  // The sort is stable, so operations that only touch in time count as concurrent.
  return [...starts, ...ends].sort((a, b) => a.at - b.at);
}

/** Returns the pairs of successive operations of each client process. */
export function processOrder(
  entries: readonly HistoryEntry[],
): OrderedPair<HistoryEntry>[] {
  const pairs: OrderedPair<HistoryEntry>[] = [];
  const lastByProcess = new Map<string, HistoryEntry>();
  for (const entry of entries.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
    const before = lastByProcess.get(entry.process);
    if (before) pairs.push([before, entry]);
    lastByProcess.set(entry.process, entry);
  }
  return pairs;
}

/**
 * Pairs each operation with those that were requested after its reply. It omits
 * pairs that follow from others: given `[a, b]` and `[b, c]`, there is no `[a, c]`.
 */
export function realTimeOrder<T extends Interval>(
  entries: readonly T[],
): OrderedPair<T>[] {
  const pairs: OrderedPair<T>[] = [];
  /** The completed operations that no other completed one follows. */
  const frontier = new Set<T>();
  for (const { entry, isStart } of startsAndEnds(entries)) {
    if (isStart) {
      for (const before of frontier) pairs.push([before, entry]);
      continue;
    }
    // The entry replaces those that it follows. The set is in order of completion.
    for (const before of frontier) {
      if (before.completedAt >= entry.invokedAt) break;
      frontier.delete(before);
    }
    frontier.add(entry);
  }
  return pairs;
}
