/** Measures the spread of a set's elements, by the rules of Jepsen's checker `set-full`. */
import { canonical } from "../../util/canonical.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { HistoryEntry } from "./history.ts";
import { hasListResult, ReadDiffer, type SetRead } from "./read_differ.ts";

/**
 * The spread of a set's elements. An element counts as known from the first
 * reply that acknowledges or contains it.
 */
export interface Propagation {
  /**
   * The stable latency of each element that the last read contains, in ms: the time
   * from when it was known to the start of the last read that lacks it, or 0.
   */
  latenciesMs: number[];
  /** The number of elements that the last read lacks, although they were known at its start. */
  lost: number;
}

/**
 * Measures how long elements took to appear in all reads, and how many never did.
 *
 * @param history Operations `add`, each with a value of its own, and `read`.
 */
export function measurePropagation(
  history: readonly HistoryEntry[],
): Propagation {
  const adds = new Map(
    history.filter(({ f }) => f === "add")
      .map((add) => [canonical(add.value), add]),
  );
  const reads = history.filter(({ f, status }) =>
    f === "read" && status === "ok"
  ).filter(hasListResult);
  const index = new ReadIndex(reads);
  const latestFirst = reads.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .reverse();
  const lastAbsences = findLastAbsences(latestFirst, adds.keys());

  const propagation: Propagation = { latenciesMs: [], lost: 0 };
  for (const [element, add] of adds) {
    const lastRead = latestFirst.find((read) => !precedes(read, add));
    if (lastRead === undefined) continue;
    // The operations whose replies made the element known.
    const witnesses = add.status === "ok" ? [add] : [];
    const firstRead = index.findFirstRead(element, add);
    if (firstRead) witnesses.push(firstRead);

    if (index.contains(lastRead, element)) {
      const knownAt = Math.min(...witnesses.map((entry) => entry.completedAt));
      const absentAt = lastAbsences.get(element) ?? -Infinity;
      const latencyMs = Math.max(0, absentAt - knownAt);
      propagation.latenciesMs.push(roundToMicroseconds(latencyMs));
    } else if (witnesses.some((entry) => precedes(entry, lastRead))) {
      propagation.lost++;
    }
  }
  return propagation;
}

/** Removes floating-point errors from a duration. A history's times are whole µs. */
export function roundToMicroseconds(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}

/** Whether `a` ended before `b` began. The order of the requests breaks a tie. */
function precedes(a: HistoryEntry, b: HistoryEntry): boolean {
  if (a.completedAt === b.invokedAt) return a.index < b.index;
  return a.completedAt < b.invokedAt;
}

/** Tells which reads contain an element, given as canonical JSON. */
class ReadIndex {
  readonly #byCompletion: readonly SetRead[];
  readonly #firstReads = new Map<string, SetRead>();
  /** Filled on demand, because few reads are ever looked into. */
  readonly #elements = new Map<SetRead, Set<string>>();

  constructor(reads: readonly SetRead[]) {
    this.#byCompletion = reads.toSorted((a, b) =>
      a.completedAt - b.completedAt
    );
    const differ = new ReadDiffer();
    for (const read of this.#byCompletion) {
      for (const element of differ.next(read).added) {
        if (!this.#firstReads.has(element)) this.#firstReads.set(element, read);
      }
    }
  }

  contains(read: SetRead, element: string): boolean {
    const collect = () => new Set(read.result.map(canonical));
    return getOrInsert(this.#elements, read, collect).has(element);
  }

  /** Returns the first read that contains an element and didn't end before its addition. */
  findFirstRead(element: string, add: HistoryEntry): SetRead | undefined {
    const first = this.#firstReads.get(element);
    if (first === undefined || !precedes(first, add)) return first;
    // A faulty node has returned the element before anyone added it.
    return this.#byCompletion.find((read) =>
      !precedes(read, add) && this.contains(read, element)
    );
  }
}

/** Returns the start of the last read that lacks each element. */
function findLastAbsences(
  latestFirst: readonly SetRead[],
  added: Iterable<string>,
): Map<string, number> {
  const absentAt = new Map<string, number>();
  const alwaysPresent = new Set(added);
  const differ = new ReadDiffer();
  for (const read of latestFirst) {
    const { elements, previous, removed } = differ.next(read);
    // A previous read has all of `alwaysPresent`, so only the difference matters.
    const candidates = previous ? removed : alwaysPresent;
    for (const element of candidates) {
      if (elements.has(element) || !alwaysPresent.has(element)) continue;
      alwaysPresent.delete(element);
      absentAt.set(element, read.invokedAt);
    }
  }
  return absentAt;
}
