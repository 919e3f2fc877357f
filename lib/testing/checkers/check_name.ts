/**
 * The names of the built-in checks that explanations may ask for. A check may
 * have any other name: add it here only if an explanation depends on it.
 */
import type { Anomaly } from "./consistency.ts";

/** The names of the checks of the workload `kafka`. */
export const LOG_CHECK_NAMES = [
  "shape",
  "unrequested",
  "offsets",
  "duplicates",
  "unsent",
  "order",
  "skipped",
  "lost",
  "committed",
  "refused-commit",
  "unseen",
] as const;

/** The names of the checks of transactions, besides those of anomalies. */
export const OTHER_TRANSACTION_CHECK_NAMES = [
  "shape",
  "duplicates",
  "unwritten",
  "own-writes",
  "monotonic",
  "agreement",
] as const;

/** The name of a check of the workload `kafka`. */
export type LogCheckName = typeof LOG_CHECK_NAMES[number];

/** The name of a check of transactions. */
export type TransactionCheckName =
  | Anomaly
  | typeof OTHER_TRANSACTION_CHECK_NAMES[number];

/** The name of a built-in check. */
export type CheckName =
  | LogCheckName
  | TransactionCheckName
  | "echo"
  | "unique-ids"
  | "set"
  | "counter"
  | "callbacks"
  | "calls"
  | "awaited-calls"
  | "unseen-calls"
  | "unlogged-calls"
  | "repeated-calls"
  | "surplus-calls"
  | "reported-number"
  | "scan-errors"
  | "proof"
  | "linearizable"
  | "succeeded"
  | "maelstrom-crash"
  | "samples";

/** Whether a finding comes from one of the given built-in checks. */
export function isFromCheck(
  { check }: { check: string },
  ...names: readonly CheckName[]
): boolean {
  return names.some((name) => name === check);
}
