/** Computes the real-time order and the per-process order of operations. */
import type { HistoryEntry } from "../history.ts";

/**
 * The time from an operation's request to its reply, or to `Infinity` if its
 * outcome is unknown.
 */
type Interval = Pick<HistoryEntry, "invokedAt" | "completedAt">;

/** Two operations, where `before` precedes `after` in real time or in their process. */
export type OrderedPair<T> = [before: T, after: T];

/** The start or the end of an operation. */
interface Boundary<T> {
  /** The simulated time, in ms. */
  time: number;
  entry: T;
  isStart: boolean;
}

/**
 * Returns the starts and ends of operations, ordered by time. An operation
 * with an unknown outcome has no end.
 */
export function startsAndEnds<T extends Interval>(
  entries: readonly T[],
): Boundary<T>[] {
  const starts = entries.map((entry) => ({
    time: entry.invokedAt,
    entry,
    isStart: true,
  }));
  const ends = entries.filter(hasCompleted)
    .map((entry) => ({ time: entry.completedAt, entry, isStart: false }));
  // The sort is stable, so starts precede ends with the same time. An operation that
  // starts exactly when another ends therefore counts as concurrent with it.
  return [...starts, ...ends].sort((a, b) => a.time - b.time);
}

function hasCompleted({ completedAt }: Interval): boolean {
  return completedAt < Infinity;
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
 * Returns the pairs in which one operation completed before the other started. Omits
 * pairs implied by transitivity: given `[a, b]` and `[b, c]`, there is no `[a, c]`.
 */
export function realTimeOrder<T extends Interval>(
  entries: readonly T[],
): OrderedPair<T>[] {
  const pairs: OrderedPair<T>[] = [];
  /** The completed operations that don't precede any other completed operation. */
  const frontier = new Set<T>();
  for (const { entry, isStart } of startsAndEnds(entries)) {
    if (isStart) {
      for (const before of frontier) pairs.push([before, entry]);
      continue;
    }
    // The completed entry replaces its predecessors in the frontier. The frontier is
    // in order of completion, so the loop can stop at the first concurrent
    // operation.
    for (const before of frontier) {
      if (before.completedAt >= entry.invokedAt) break;
      frontier.delete(before);
    }
    frontier.add(entry);
  }
  return pairs;
}
