/** Measures the spread of a set's elements, by the rules of Jepsen's checker `set-full`. */
import { canonical } from "../../util/canonical.ts";
import type { HistoryEntry } from "./history.ts";
import { ShownElementsByNode } from "./shown_elements.ts";

/** An element is known from the first reply that acknowledges or contains it. */
export interface Propagation {
  /**
   * The stable latency of each element that the last read contains, in ms: the time
   * from when it was known to the start of the last read that lacks it, or 0.
   */
  latenciesMs: number[];
  /** The number of elements that the last read lacks, although they were known at its start. */
  lost: number;
}

/** @param history Operations `add`, each with a value of its own, and `read`. */
export function propagationOf(history: readonly HistoryEntry[]): Propagation {
  const adds = new Map(
    history.filter(({ f }) => f === "add")
      .map((add) => [canonical(add.value), add]),
  );
  const reads = history.filter(({ f, status, result }) =>
    f === "read" && status === "ok" && Array.isArray(result)
  );
  const byEnd = reads.toSorted((a, b) => a.completedAt - b.completedAt);
  const latestFirst = reads.sort((a, b) => a.invokedAt - b.invokedAt).reverse();
  const firstReads = firstReadsOf(byEnd);
  const lackingAt = lastAbsences(latestFirst, adds.keys());
  const contents = new Map<HistoryEntry, Set<string>>();
  const contains = (read: HistoryEntry, element: string): boolean => {
    const elements = contents.get(read) ??
      new Set((read.result as unknown[]).map((one) => canonical(one)));
    contents.set(read, elements);
    return elements.has(element);
  };

  const propagation: Propagation = { latenciesMs: [], lost: 0 };
  for (const [element, add] of adds) {
    const counts = (read: HistoryEntry) => !precedes(read, add);
    const last = latestFirst.find(counts);
    if (last === undefined) continue;
    let first = firstReads.get(element);
    // A faulty node may return an element before anyone has added it.
    if (first && !counts(first)) {
      first = byEnd.find((read) => counts(read) && contains(read, element));
    }
    const proofs = [add, ...first ? [first] : []]
      .filter(({ status }) => status === "ok");
    if (contains(last, element)) {
      const knownAt = Math.min(...proofs.map((one) => one.completedAt));
      const ms = Math.max(0, (lackingAt.get(element) ?? knownAt) - knownAt);
      // Times have whole µs. Smaller parts are rounding errors.
      propagation.latenciesMs.push(Math.round(ms * 1000) / 1000);
    } else if (proofs.some((one) => precedes(one, last))) propagation.lost++;
  }
  return propagation;
}

/** Whether `a` ended before `b` began. The order of the requests breaks a tie. */
function precedes(a: HistoryEntry, b: HistoryEntry): boolean {
  return (a.completedAt - b.invokedAt || a.index - b.index) < 0;
}

/** Returns the first read that contains each element. */
function firstReadsOf(
  reads: readonly HistoryEntry[],
): Map<string, HistoryEntry> {
  const first = new Map<string, HistoryEntry>();
  const shown = new ShownElementsByNode();
  for (const read of reads) {
    for (const element of shown.next(read).added) {
      if (!first.has(element)) first.set(element, read);
    }
  }
  return first;
}

/** Returns the start of the last read that lacks each element. */
function lastAbsences(
  latestFirst: readonly HistoryEntry[],
  added: Iterable<string>,
): Map<string, number> {
  const lackingAt = new Map<string, number>();
  /** The elements that no read so far lacks. */
  const complete = new Set(added);
  const shown = new ShownElementsByNode();
  for (const read of latestFirst) {
    const { elements, previous, removed } = shown.next(read);
    // The node's previous read has all elements of `complete`.
    for (const element of previous ? removed : complete) {
      if (elements.has(element) || !complete.delete(element)) continue;
      lackingAt.set(element, read.invokedAt);
    }
  }
  return lackingAt;
}
