/** The workload `txn-rw-register`. */
import { checkTransactions } from "../../checkers/transactions.ts";
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { transactionsTest, transactionsWorkload } from "./transactions.ts";

/** The workload `txn-rw-register`: read-committed transactions over registers. */
export const txnRwRegisterWorkload: Workload = transactionsWorkload({
  writeType: "w",
  readSchema: "any",
  check: checkTransactions,
});

/** Creates the `txn-rw-register` workload for `gyre test`. */
export function txnRwRegisterTest(options: WorkloadOptions): TestWorkload {
  return transactionsTest(
    txnRwRegisterWorkload,
    "w",
    options,
    checkTransactions,
  );
}
