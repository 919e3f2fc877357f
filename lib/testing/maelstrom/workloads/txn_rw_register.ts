/** The workload `txn-rw-register`. */
import { checkTransactions } from "../../checkers/transactions.ts";
import type { Workload } from "../workload.ts";
import type { WorkloadOptions } from "../built_in.ts";
import {
  type TransactionKind,
  transactionsTest,
  transactionsWorkload,
} from "./transactions.ts";

/** Transactions that read and overwrite registers. */
const REGISTERS: TransactionKind = {
  writeType: "w",
  readSchema: "any",
  check: checkTransactions,
};

/** The workload `txn-rw-register`: read-committed transactions over registers. */
export const txnRwRegisterWorkload: Workload = {
  ...transactionsWorkload(REGISTERS),
  // Read committed allows stale reads, even of a node's own writes.
  check: (history) => checkTransactions(history, { ownWrites: false }),
  checkForHints: (history) => checkTransactions(history),
};

/** Creates the `txn-rw-register` workload for `gyre test`. */
export function txnRwRegisterTest(options: WorkloadOptions): Workload {
  return transactionsTest(REGISTERS, options);
}
