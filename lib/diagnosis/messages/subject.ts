/** The input of each explanation. */
import type { Facts } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Traffic } from "./table.ts";

/** A problem, and the run in which it occurred. */
export interface Subject {
  /** The problem. It has no kind if all checks have passed. */
  problem: Facts & { check: string };
  /** The problem's operations. The first one shows it. */
  operations: readonly HistoryEntry[];
  history: readonly HistoryEntry[];
  traffic: Traffic;
  /** Whether the trace ends before the run. */
  isTruncated: boolean;
}
