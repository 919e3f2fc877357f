/** The input of each explanation. */
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { canonical } from "../../../util/canonical.ts";
import type { TracedMessage } from "./message.ts";
import type { MessageTable } from "./table.ts";

/** A problem, and the run in which it occurred. */
export interface Subject {
  /** The problem. It has no kind if all checks have passed. */
  problem: Facts & { check: string };
  /** The problem's operations. The first one shows it. */
  operations: readonly HistoryEntry[];
  history: readonly HistoryEntry[];
  table: MessageTable;
  /** Whether the trace ends before the run. */
  isTruncated: boolean;
}

/** Selects a run's first problem that has a kind. */
export function subjectOf(
  table: MessageTable,
  findings: readonly (Subject["problem"] & { outcome?: string })[] = [],
  isTruncated = false,
): Subject {
  const { history } = table;
  const problem = findings.find((one) => one.outcome !== "pass" && one.kind) ??
    { check: "" };
  const operations = entriesOf(history, problem.operations);
  return { problem, operations, history, table, isTruncated };
}

/** Looks operations up by their numbers. */
export function entriesOf(
  history: readonly HistoryEntry[],
  numbers: readonly number[] = [],
): HistoryEntry[] {
  return numbers.flatMap((n) => history.find(({ index }) => index === n) ?? []);
}

/** Returns the log or register that a store's key is named after: "7" for "log/7/0". A node's id is none, nor is a version such as "v2". */
export function nameIn({ body }: TracedMessage): string | undefined {
  return /(?<![nv\d])\d+/.exec(canonical(body["key"]))?.[0];
}

/** Returns the values of a problem, and those that its operations have sent. */
export function valuesOf(
  { problem, operations }: Pick<Subject, "problem" | "operations">,
): unknown[] {
  const sent = operations.flatMap(({ value = [] }) => value).flat();
  return [...problem.values?.slice(0, 1) ?? [], ...sent];
}
