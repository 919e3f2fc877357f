/**
 * Finds the values that a failed check is about, and the operations that wrote
 * them.
 */
import type { DataKind } from "../../checkers/data_kind.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import { containsUnderKey } from "./relevance.ts";
import type { Subject } from "./subject.ts";

/** The operation that writes values under a key, by the kind of data. */
const KEYED_WRITES: Partial<Record<DataKind, string>> = {
  logs: "send",
  transactions: "txn",
};

/**
 * Returns up to two values that are wrong or missing. If the problem compares
 * two lists, these are the first items that differ: 2 and 3 for `[1, 2]` and
 * `[1, 3]`.
 */
export function findWrongValues({ problem }: Subject): unknown[] {
  const [first, second] = problem.values ?? [];
  const wrongValues = Array.isArray(first) && Array.isArray(second)
    ? findFirstDifference(first, second)
    : [first, second];
  return wrongValues.filter((value) => value !== undefined && value !== null);
}

/**
 * Returns the first item of `a` that differs from its counterpart in `b`, and
 * that counterpart. Returns an empty list if `a` is a prefix of `b`.
 */
function findFirstDifference(a: unknown[], b: unknown[]): unknown[] {
  for (const [i, item] of a.entries()) {
    if (canonical(item) !== canonical(b[i])) return [item, b[i]];
  }
  return [];
}

/**
 * Returns the operations that wrote the values on which two results disagree.
 */
export function findWriters(subject: Subject): HistoryEntry[] {
  const { problem, history, table: { dataKind } } = subject;
  const key = problem.keys?.[0];
  if (problem.kind !== "disagreement" || key === undefined) return [];
  const writeName = dataKind && KEYED_WRITES[dataKind];
  const writes = history.filter(({ f }) => f === writeName);
  return findWrongValues(subject)
    .map((value) =>
      writes.find(({ request }) => containsUnderKey(request, key, value))
    )
    .filter((writer) => writer !== undefined);
}
