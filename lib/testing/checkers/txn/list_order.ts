/**
 * Infers the order of a list's appends, and the dependencies that follow from it.
 * Lists only grow, so every read must be a prefix of the longest one.
 */
import { groupBy } from "../../../util/group_by.ts";
import { parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import type { Dependencies } from "./dependencies.ts";
import {
  describeRead,
  formatList,
  invalidReadProblem,
  type ListHistory,
  type ListRead,
} from "./lists.ts";

/** The order of a list's elements, as far as its reads show it. */
interface InferredOrder {
  /** The elements in order, or `undefined` if there are conflicts or duplicates. */
  order: string[] | undefined;
  /** The reads that diverge from the longest, or that reorder a transaction's appends. */
  conflicts: Problem[];
}

/**
 * Infers the order of elements from a list's longest read, and reports reads that
 * conflict with it. `likeElle` skips checking the order of appends within a
 * transaction, as Maelstrom's checker Elle does.
 */
export function inferOrder(
  list: ListHistory,
  { likeElle }: { likeElle: boolean },
): InferredOrder {
  if (list.reads.length === 0) return { order: [], conflicts: [] };
  const longest = list.reads.reduce((a, b) =>
    b.elements.length > a.elements.length ? b : a
  );
  const { elements } = longest;
  const swapped = likeElle ? [] : findSwappedAppends(list, longest);
  const conflicts = [...findDivergentReads(list, longest), ...swapped];
  const hasDuplicates = new Set(elements).size < elements.length;
  const isConsistent = conflicts.length === 0 && !hasDuplicates;
  return { order: isConsistent ? elements : undefined, conflicts };
}

/** Finds the reads that are not a prefix of the longest one. */
function* findDivergentReads(
  { reads }: ListHistory,
  longest: ListRead,
): Generator<Problem> {
  for (const read of reads) {
    const isPrefix = read.elements.every((element, i) =>
      element === longest.elements[i]
    );
    if (isPrefix) continue;
    const clause = `but ${describeRead(longest)}`;
    const values = [read, longest].map(({ elements }) =>
      parseCanonical(formatList(elements))
    );
    yield invalidReadProblem(
      "disagreement",
      read,
      clause,
      values,
      longest.reader,
    );
  }
}

/** Finds elements that one transaction appended but that a read returned out of order. */
function* findSwappedAppends(
  { appends }: ListHistory,
  read: ListRead,
): Generator<Problem> {
  const positions = new Map(read.elements.map((element, i) => [element, i]));
  const lastAppendByWriter = new Map<
    HistoryEntry,
    { value: string; position: number }
  >();
  // `appends` lists each transaction's appends in the order in which it made them.
  for (const { value, writer } of appends.values()) {
    const position = positions.get(value);
    if (position === undefined) continue;
    const previous = lastAppendByWriter.get(writer);
    lastAppendByWriter.set(writer, { value, position });
    if (previous === undefined) continue;
    const isInOrder = previous.position < position;
    if (isInOrder) continue;
    const clause =
      `to which operation ${writer.index} appended ${previous.value} before ${value}`;
    const values = [previous.value, value].map(parseCanonical);
    yield invalidReadProblem("wrong-order", read, clause, values, writer);
  }
}

/** Adds the `wr`, `ww` and `rw` dependencies that follow from a list's order. */
export function addListDependencies(
  list: ListHistory,
  order: readonly string[],
  dependencies: Dependencies,
): void {
  addReadDependencies(list, dependencies);
  addAppendDependencies(list, order, dependencies);
}

/** Makes each reader depend on the transaction that appended the last element read. */
function addReadDependencies(
  list: ListHistory,
  dependencies: Dependencies,
): void {
  const { key, reads } = list;
  for (const { reader, elements } of reads) {
    const lastElement = elements.at(-1);
    const writer = findWriter(list, lastElement);
    if (writer === undefined) continue;
    const label = `appended ${lastElement} to key ${key}, read by`;
    dependencies.add("wr", writer, reader, label, key);
  }
}

/**
 * Makes the writer of each element depend on the writer of the previous element
 * (`ww`), and on every transaction whose read ended at the previous element (`rw`).
 */
function addAppendDependencies(
  list: ListHistory,
  order: readonly string[],
  dependencies: Dependencies,
): void {
  const { key, appends, reads } = list;
  const readsByLastElement = groupBy(reads, ({ elements }) => elements.at(-1));

  /** Any read of an element shows that its successor, if present, is not before it. */
  function listReadersOf(previous: string): HistoryEntry[] {
    return reads.filter(({ elements }) => elements.includes(previous))
      .map(({ reader }) => reader);
  }

  /**
   * Adds the dependencies implied by `element` following `previous`. At the start of
   * the list, `previous` is `undefined`, which selects the reads of the empty list.
   */
  function addSuccessor(previous: string | undefined, element: string): void {
    const writer = findWriter(list, element);
    if (writer === undefined) return;
    const previousWriter = findWriter(list, previous);
    if (previousWriter && previous !== undefined) {
      const label =
        `appended ${previous} to key ${key}, followed by the ${element} of`;
      dependencies.add(
        "ww",
        previousWriter,
        writer,
        label,
        key,
        () => listReadersOf(previous),
      );
    }
    const label = `read key ${key} without the ${element} of`;
    for (const { reader } of readsByLastElement.get(previous) ?? []) {
      dependencies.add("rw", reader, writer, label, key);
    }
  }

  let lastObserved: string | undefined;
  for (const element of order) {
    addSuccessor(lastObserved, element);
    lastObserved = element;
  }
  // Elements that were never read must come after the last observed element. Their
  // order among themselves is unknown, so `lastObserved` doesn't advance.
  const observed = new Set(order);
  for (const element of appends.keys()) {
    if (!observed.has(element)) addSuccessor(lastObserved, element);
  }
}

/**
 * Returns the transaction that appended an element, unless it failed. An `element`
 * of `undefined` stands for the start of the list, which has no writer.
 */
function findWriter(
  { appends }: ListHistory,
  element: string | undefined,
): HistoryEntry | undefined {
  if (element === undefined) return undefined;
  const writer = appends.get(element)?.writer;
  return writer?.status === "fail" ? undefined : writer;
}
