/** The workload `txn-list-append`. */
import { prohibitedBy } from "../../checkers/consistency.ts";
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
  const allowsDirtyReads = !prohibitedBy(options.consistencyModels).has("G1a");
  return {
    ...transactionsTest(
      txnListAppendWorkload,
      "append",
      options,
      checkListAppend,
    ),
    // A later transaction may append the unknown element. A cycle vanishes if one
    // of its transactions fails, or if reads disagree, which only weak models allow.
    isProvisional: ({ check }) =>
      check === "unwritten" || allowsDirtyReads && check.startsWith("G0"),
  };
}
