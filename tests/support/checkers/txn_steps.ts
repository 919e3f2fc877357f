/** Short notation for transactions. */
import type { TxnOperation } from "../../../lib/testing/checkers/txn/operations.ts";
import type { Step } from "./history.ts";

export const r = (
  key: number,
  value: unknown,
): TxnOperation => ["r", key, value];
export const w = (
  key: number,
  value: unknown,
): TxnOperation => ["w", key, value];
export const append = (
  key: number,
  value: unknown,
): TxnOperation => ["append", key, value];

/** Creates a transaction from its result. */
export function txn(result: TxnOperation[], more: Partial<Step> = {}): Step {
  const value = result.map((
    [f, key, value],
  ) => [f, key, f === "r" ? null : value]);
  const hasReply = more.status === undefined;
  return { f: "txn", value, result: hasReply ? result : undefined, ...more };
}

/** Makes a transaction overlap all others. */
export const SLOW = { invokedAt: 0, completedAt: 100 };
