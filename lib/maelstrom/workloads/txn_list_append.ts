/** The workload `txn-list-append`. */
import { checkListAppend } from "../../checkers/list_append.ts";
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { transactions, transactionsTest } from "./transactions.ts";

/** The workload `txn-list-append`: strict-serializable transactions over lists. */
export const txnListAppendWorkload: Workload = transactions({
  write: "append",
  read: { listOf: "any" },
  check: checkListAppend,
});

/** The workload as `gyre test` runs it. */
export function txnListAppendTest(options: WorkloadOptions): TestWorkload {
  return transactionsTest(
    txnListAppendWorkload,
    "append",
    options,
    checkListAppend,
  );
}
