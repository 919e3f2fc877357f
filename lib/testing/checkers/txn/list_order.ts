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
  type List,
  type ListRead,
  readProblem,
} from "./lists.ts";

/** The order of a list's elements, as far as its reads show it. */
interface InferredOrder {
  /** `undefined` if there are conflicts, or if an element occurs twice. */
  order: string[] | undefined;
  conflicts: Problem[];
}

/**
 * Takes the order from a list's longest read. With `likeElle`, a transaction's
 * elements may be in any order, as Maelstrom's checker Elle accepts that.
 */
export function inferOrder(
  list: List,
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
  { reads }: List,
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
    yield readProblem("disagreement", read, clause, values, longest.reader);
  }
}

/**
 * Finds elements that a read has in another order than the one in which their
 * transaction appended them.
 */
function* findSwappedAppends(
  { appends }: List,
  read: ListRead,
): Generator<Problem> {
  const positions = new Map(read.elements.map((element, i) => [element, i]));
  const lastByWriter = new Map<
    HistoryEntry,
    { value: string; position: number }
  >();
  for (const { value, writer } of appends.values()) {
    const position = positions.get(value);
    if (position === undefined) continue;
    const before = lastByWriter.get(writer);
    lastByWriter.set(writer, { value, position });
    if (before === undefined || before.position < position) continue;
    const clause =
      `to which operation ${writer.index} appended ${before.value} before ${value}`;
    const values = [before.value, value].map(parseCanonical);
    yield readProblem("wrong-order", read, clause, values, writer);
  }
}

/** Adds the write-read, write-write and read-write dependencies that follow from a list's order. */
export function addListDependencies(
  list: List,
  order: readonly string[],
  dependencies: Dependencies,
): void {
  addReadDependencies(list, dependencies);
  addAppendDependencies(list, order, dependencies);
}

/** Puts each read after the append of its last element. */
function addReadDependencies(list: List, dependencies: Dependencies): void {
  const { key, reads } = list;
  for (const { reader, elements } of reads) {
    const last = elements.at(-1);
    const writer = findWriter(list, last);
    if (writer === undefined) continue;
    const label = `appended ${last} to key ${key}, read by`;
    dependencies.add("wr", writer, reader, label, key);
  }
}

/** Puts each append after that of the previous element, and after the reads that end there. */
function addAppendDependencies(
  list: List,
  order: readonly string[],
  dependencies: Dependencies,
): void {
  const { key, appends, reads } = list;
  const readsByLast = groupBy(reads, ({ elements }) => elements.at(-1));

  /** `previous` is `undefined` for the first element, which follows the empty reads. */
  function addSuccessor(previous: string | undefined, element: string): void {
    const writer = findWriter(list, element);
    if (writer === undefined) return;
    const previousWriter = findWriter(list, previous);
    if (previousWriter) {
      const label =
        `appended ${previous} to key ${key}, followed by the ${element} of`;
      dependencies.add("ww", previousWriter, writer, label, key);
    }
    const label = `read key ${key} without the ${element} of`;
    for (const { reader } of readsByLast.get(previous) ?? []) {
      dependencies.add("rw", reader, writer, label, key);
    }
  }

  order.forEach((element, i) => addSuccessor(order[i - 1], element));
  // An element that nobody has read comes after all that were read.
  const ordered = new Set(order);
  for (const element of appends.keys()) {
    if (!ordered.has(element)) addSuccessor(order.at(-1), element);
  }
}

/** Returns the transaction that appended an element, unless it failed. */
function findWriter(
  { appends }: List,
  element: string | undefined,
): HistoryEntry | undefined {
  if (element === undefined) return undefined;
  const writer = appends.get(element)?.writer;
  return writer?.status === "fail" ? undefined : writer;
}
