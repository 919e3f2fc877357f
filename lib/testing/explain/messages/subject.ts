/** The subject of an explanation: one problem that a checker found in a run. */
import { canonical } from "../../../util/canonical.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedMessage } from "./message.ts";
import type { MessageTable } from "./table.ts";

/**
 * Matches a number, unless it follows "n" or "v", as in a node's id ("n1") or a
 * version ("v2").
 */
const KEY_NUMBER = /(?<![nv\d])\d+/;

/** A problem, and the run in which it occurred. */
export interface Subject {
  /** The finding to explain. If there is none, its `kind` is undefined. */
  problem: Facts & { check: string };
  /**
   * The operation that shows the problem, followed by the operations that it
   * contradicts.
   */
  operations: readonly HistoryEntry[];
  /** All operations of the run. */
  history: readonly HistoryEntry[];
  table: MessageTable;
  /** Whether the trace ends before the run does. */
  isTruncated: boolean;
}

/**
 * Creates the subject for the first finding that didn't pass and has a `kind`.
 * If there is no such finding, the subject's problem is an empty placeholder.
 */
export function createSubject(
  table: MessageTable,
  findings: readonly (Subject["problem"] & { outcome?: string })[] = [],
  { isTruncated = false }: { isTruncated?: boolean | undefined } = {},
): Subject {
  const { history } = table;
  const failure = findings.find(({ outcome, kind }) =>
    outcome !== "pass" && kind !== undefined
  );
  const noProblem: Subject["problem"] = { check: "" };
  const problem = failure ?? noProblem;
  const operations = lookUpOperations(history, problem.operations);
  return { problem, operations, history, table, isTruncated };
}

/** Looks up operations by `index`, skipping unknown indices. */
export function lookUpOperations(
  history: readonly HistoryEntry[],
  indices: readonly number[] = [],
): HistoryEntry[] {
  return indices
    .map((index) => history.find((operation) => operation.index === index))
    .filter((operation) => operation !== undefined);
}

/**
 * Guesses which of the workload's logs or registers a request to a store is
 * about. Logs and registers have numeric names, so this returns "7" for the key
 * "n1/log/7/0".
 */
export function guessKeyName({ body }: TracedMessage): string | undefined {
  return KEY_NUMBER.exec(canonical(body["key"]))?.[0];
}

/**
 * Returns the first value of a problem, and the values that its operations
 * sent. Lists are flattened, so a transaction also contributes its keys and
 * function names.
 */
export function listInvolvedValues(
  { problem, operations }: Subject,
): unknown[] {
  const { values = [] } = problem;
  // A transaction's value is a list of lists, such as `[["append", 9, 16]]`.
  const sent = operations
    .map(({ value }) => value)
    .filter((value) => value !== undefined)
    .flat(2);
  return [...values.slice(0, 1), ...sent];
}
