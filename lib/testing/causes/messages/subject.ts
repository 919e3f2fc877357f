/** The subject of an explanation: one problem that a checker found in a run. */
import { type CheckName, isFromCheck } from "../../checkers/check_name.ts";
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { MessageTable } from "./table.ts";

/** A checker's finding, or a violation of a simulation's invariant. */
export interface CheckResult extends Facts {
  /** The check's name. */
  check: string;
  /**
   * Anything but "pass" counts as a problem. A violation has no outcome. The
   * type is `string` because the public `ExplainedRun` accepts any.
   */
  outcome?: string;
}

/**
 * The problem of a run that has no finding to explain. Such a run still needs a
 * subject, because floods are reported even if all checks pass. With no `kind`
 * and an empty `check`, it matches no detector that asks for a specific one.
 */
const NO_PROBLEM: Readonly<CheckResult> = { check: "" };

/** A problem, and the run in which it occurred. */
export interface Subject {
  /** The finding to explain, or {@linkcode NO_PROBLEM}. */
  problem: Readonly<CheckResult>;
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
 * If there is no such finding, the problem is {@linkcode NO_PROBLEM}.
 */
export function createSubject(
  table: MessageTable,
  findings: readonly CheckResult[] = [],
  { isTruncated = false }: { isTruncated?: boolean | undefined } = {},
): Subject {
  const { history } = table;
  const failure = findings.find(({ outcome, kind }) =>
    outcome !== "pass" && kind !== undefined
  );
  const problem = failure ?? NO_PROBLEM;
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
 * Returns the first value of a problem, and the values that its operations
 * sent. Lists are flattened, so a transaction also contributes its keys and
 * function names.
 */
export function listInvolvedValues(
  { problem, operations }: Subject,
): unknown[] {
  const { values = [] } = problem;
  // Later values may be there only for comparison, like the bounds of a sum.
  const faultyValues = values.slice(0, 1);
  // A transaction's value is a list of lists, such as `[["append", 9, 16]]`.
  const sentValues = operations
    .map(({ value }) => value)
    .filter((value) => value !== undefined)
    .flat(2);
  return [...faultyValues, ...sentValues];
}

/** Whether the problem comes from one of these built-in checks, and not from a user's check of the same name. */
export function isBuiltInProblem(
  { problem, table }: Pick<Subject, "problem" | "table">,
  ...names: readonly CheckName[]
): boolean {
  return table.dataKind !== undefined && isFromCheck(problem, ...names);
}
