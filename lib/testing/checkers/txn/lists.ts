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
export interface List {
  key: string;
  /** The appends by element, in the order of the requests. */
  appends: Map<string, Write>;
  reads: ListRead[];
}

/** Returns the lists, with the appends of all transactions and the reads of the committed ones. */
export function collectLists(
  all: readonly HistoryEntry[],
  committed: readonly HistoryEntry[],
): Iterable<List> {
  const lists = new Map<string, List>();
  const getList = (key: string) =>
    getOrInsert(lists, key, () => ({ key, appends: new Map(), reads: [] }));
  for (const append of all.flatMap(listWrites)) {
    getList(append.key).appends.set(append.value, append);
  }
  for (const reader of committed) {
    for (const [f, rawKey, value] of completedOperations(reader)) {
      if (f !== "r") continue;
      const key = canonical(rawKey);
      getList(key).reads.push({ reader, key, elements: toElements(value) });
    }
  }
  return lists.values();
}

/** Converts the result of a read, in which `null` stands for an empty list. */
export function toElements(result: unknown): string[] {
  return Array.isArray(result) ? result.map(canonical) : [];
}

/** Returns the canonical JSON of a whole list. */
export function formatList(elements: readonly string[]): string {
  return `[${elements.join(",")}]`;
}

/** Returns, for example, "operation 3 (n1) read [1,2]". */
export function describeRead({ reader, elements }: ListRead): string {
  const list = formatList(elements);
  return `operation ${reader.index} (${reader.node}) read ${list}`;
}

/**
 * Reports a wrong read.
 *
 * @param clause The rest of a sentence such as "operation 3 (n1) read [1,2] of key 7, …".
 * @param other A transaction that the read contradicts.
 */
export function readProblem(
  kind: FindingKind,
  read: ListRead,
  clause: string,
  values: readonly unknown[],
  other?: HistoryEntry,
): Problem {
  const text = `${describeRead(read)} of key ${read.key}, ${clause}`;
  const entries = other ? [read.reader, other] : [read.reader];
  return keyProblem(kind, entries, text, parseCanonical(read.key), values);
}
