/** Compares the results of calls of a state machine. */
import type { Result } from "../../../protocols/raft/sessions.ts";
import { stringifyJson } from "../../../util/json.ts";
import { findJsonDifference, mayBeReordered } from "../json_difference.ts";

/** Whether two results are equal, apart from the order of fields and an error's text. */
export function isSameResult(one: Result, other: Result): boolean {
  const [a, b] = [essence(one), essence(other)];
  return stringifyJson(a) === stringifyJson(b) ||
    findJsonDifference(a, b) === undefined;
}

/**
 * Whether two results may differ only in an order. A correct `restore` may rebuild a
 * `Map`, a `Set` or a heap in another order.
 */
export function isReordering(one: Result, other: Result): boolean {
  return mayBeReordered(essence(one), essence(other));
}

/** Leaves out the text of an error, which is meant for people. */
function essence(result: Result): object {
  if ("value" in result) return { value: result.value ?? null };
  return { code: result.code, details: result.details ?? null };
}
