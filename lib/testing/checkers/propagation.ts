/**
 * Measures how quickly a set's elements reach all nodes, following Jepsen's
 * `set-full` checker.
 */
import { canonical } from "../../util/canonical.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { HistoryEntry } from "./history.ts";
import { hasListResult, ReadDiffer, type SetRead } from "./read_differ.ts";

/**
 * Propagation statistics for a set. An element counts as "known" once a reply has
 * acknowledged or contained it.
 */
export interface Propagation {
  /**
   * The stable latency of each element in the last read, in ms. It runs from the
   * moment the element became known to the start of the last read that missed the
   * element. It is 0 if no read missed the element after that moment.
   */
  latenciesMs: number[];
  /**
   * The number of elements that were known before the last read began, but are
   * missing from it.
   */
  lost: number;
}

/** The reads that decide an element's latency. Only their times are used. */
export interface Sightings {
  /** The earliest-ending read that contained the element. */
  firstRead?: HistoryEntry;
  /** The latest-starting read that lacked the element. */
  lastMiss?: HistoryEntry;
}

/**
 * Measures how long elements took to appear in all reads, and how many never did.
 *
 * @param history Operations `add`, each with a unique value, and `read`.
 * @param unkept For each `add`, the sightings in further reads, which `history` omits.
 *   The last read must be in `history`.
 */
export function measurePropagation(
  history: readonly HistoryEntry[],
  unkept?: ReadonlyMap<HistoryEntry, Sightings>,
): Propagation {
  const adds = new Map(
    history.filter(({ f }) => f === "add")
      .map((add) => [canonical(add.value), add]),
  );
  const reads = history
    .filter(({ f, status }) => f === "read" && status === "ok")
    .filter(hasListResult);
  const readIndex = new ReadIndex(reads);
  // Unlike a descending sort, this puts the later request first if start times are equal.
  const latestFirst = reads.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .reverse();
  const lastAbsences = findLastAbsences(latestFirst, adds.keys());

  const propagation: Propagation = { latenciesMs: [], lost: 0 };
  for (const [element, add] of adds) {
    const lastRead = latestFirst.find((read) => !precedes(read, add));
    // Reads that ended before the addition began say nothing about the element.
    if (lastRead === undefined) continue;
    // The operations whose replies made the element known.
    const witnesses = add.status === "ok" ? [add] : [];
    const firstRead = readIndex.findFirstRead(element, add);
    if (firstRead) witnesses.push(firstRead);
    const further = unkept?.get(add);
    if (further?.firstRead) witnesses.push(further.firstRead);

    if (readIndex.contains(lastRead, element)) {
      // There is at least one witness, because a read contains the element.
      const knownAt = Math.min(...witnesses.map((entry) => entry.completedAt));
      const absentAt = Math.max(
        lastAbsences.get(element) ?? -Infinity,
        further?.lastMiss?.invokedAt ?? -Infinity,
      );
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

/** Looks up the reads that contain an element. Elements are given as canonical JSON. */
class ReadIndex {
  readonly #readsByCompletion: readonly SetRead[];
  readonly #firstReadByElement = new Map<string, SetRead>();
  /**
   * A cache of each read's elements. It is filled lazily, because few reads are
   * queried.
   */
  readonly #elementsByRead = new Map<SetRead, Set<string>>();

  constructor(reads: readonly SetRead[]) {
    this.#readsByCompletion = reads.toSorted((a, b) =>
      a.completedAt - b.completedAt
    );
    const differ = new ReadDiffer();
    for (const read of this.#readsByCompletion) {
      for (const element of differ.advance(read).added) {
        if (!this.#firstReadByElement.has(element)) {
          this.#firstReadByElement.set(element, read);
        }
      }
    }
  }

  contains(read: SetRead, element: string): boolean {
    const collect = () => new Set(read.result.map(canonical));
    return getOrInsert(this.#elementsByRead, read, collect).has(element);
  }

  /**
   * Returns the earliest-ending read that contains `element`, ignoring reads that
   * ended before `add` began.
   */
  findFirstRead(element: string, add: HistoryEntry): SetRead | undefined {
    const first = this.#firstReadByElement.get(element);
    if (first === undefined || !precedes(first, add)) return first;
    // A faulty node has returned the element before anyone added it.
    return this.#readsByCompletion.find((read) =>
      !precedes(read, add) && this.contains(read, element)
    );
  }
}

/**
 * Maps each element to the start time of the last read that lacks it. Elements that
 * appear in every read have no entry.
 */
function findLastAbsences(
  latestFirst: readonly SetRead[],
  added: Iterable<string>,
): Map<string, number> {
  const lastAbsences = new Map<string, number>();
  const notYetMissed = new Set(added);
  const differ = new ReadDiffer();
  for (const read of latestFirst) {
    const { elements, previous, removed } = differ.advance(read);
    // If a read from this node was already visited, it contained all of
    // `notYetMissed`. Only the elements that the diff removed can be missing here.
    const candidates = previous ? removed : notYetMissed;
    for (const element of candidates) {
      if (elements.has(element) || !notYetMissed.has(element)) continue;
      notYetMissed.delete(element);
      lastAbsences.set(element, read.invokedAt);
    }
  }
  return lastAbsences;
}
