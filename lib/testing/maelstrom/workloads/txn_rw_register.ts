/** The workload `txn-rw-register`. */
import { checkTransactions } from "../../checkers/transactions.ts";
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { transactionsTest, transactionsWorkload } from "./transactions.ts";

/** The workload `txn-rw-register`: read-committed transactions over registers. */
export const txnRwRegisterWorkload: Workload = transactionsWorkload({
  write: "w",
  read: "any",
  check: checkTransactions,
});

/** The workload as `gyre test` runs it. */
export function txnRwRegisterTest(options: WorkloadOptions): TestWorkload {
  return transactionsTest(
    txnRwRegisterWorkload,
    "w",
    options,
    checkTransactions,
  );
}
