/**
 * Indexes the appends and reads of transactions by list. All keys and elements
 * here are canonical JSON.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import type { FindingKind } from "../facts.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { completedOperations, listWrites, type Write } from "./operations.ts";

/** A transaction's read of a list. */
export interface ListRead {
  reader: HistoryEntry;
  key: string;
  elements: string[];
}

/** The appends and reads of one list. */
export interface ListHistory {
  key: string;
  /** The appends by element, in the order of the requests. */
  appends: Map<string, Write>;
  reads: ListRead[];
}

/**
 * Groups operations by list. Appends come from all transactions, but reads come only
 * from committed transactions.
 */
export function collectLists(
  transactions: readonly HistoryEntry[],
  committed: readonly HistoryEntry[],
): Iterable<ListHistory> {
  const lists = new Map<string, ListHistory>();
  const getOrCreateList = (key: string) =>
    getOrInsert(lists, key, () => ({ key, appends: new Map(), reads: [] }));
  for (const append of transactions.flatMap(listWrites)) {
    getOrCreateList(append.key).appends.set(append.value, append);
  }
  for (const reader of committed) {
    for (const [action, rawKey, value] of completedOperations(reader)) {
      if (action !== "r") continue;
      const key = canonical(rawKey);
      getOrCreateList(key).reads.push({
        reader,
        key,
        elements: toElements(value),
      });
    }
  }
  return lists.values();
}

/** Returns the elements of a read's result. A non-array, such as `null`, has none. */
export function toElements(result: unknown): string[] {
  return Array.isArray(result) ? result.map(canonical) : [];
}

/** Returns the canonical JSON of a whole list. */
export function formatList(elements: readonly string[]): string {
  return `[${elements.join(",")}]`;
}

/** Describes a read for a report, such as "operation 3 (n1) read [1,2]". */
export function describeRead({ reader, elements }: ListRead): string {
  const list = formatList(elements);
  return `operation ${reader.index} (${reader.node}) read ${list}`;
}

/**
 * Builds the problem report for an invalid read.
 *
 * @param clause The rest of a sentence such as "operation 3 (n1) read [1,2] of key 7, …".
 * @param values The offending values, parsed rather than as canonical JSON.
 * @param conflicting A transaction that the read contradicts.
 */
export function invalidReadProblem(
  kind: FindingKind,
  read: ListRead,
  clause: string,
  values: readonly unknown[],
  conflicting?: HistoryEntry,
): Problem {
  const text = `${describeRead(read)} of key ${read.key}, ${clause}`;
  const entries = conflicting ? [read.reader, conflicting] : [read.reader];
  return keyProblem(kind, entries, text, parseCanonical(read.key), values);
}
