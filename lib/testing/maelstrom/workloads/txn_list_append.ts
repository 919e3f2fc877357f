/** The workload `txn-list-append`. */
import { prohibitedBy } from "../../checkers/consistency.ts";
import { checkListAppend } from "../../checkers/list_append.ts";
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { transactionsTest, transactionsWorkload } from "./transactions.ts";

/** The workload `txn-list-append`: strict-serializable transactions over lists. */
export const txnListAppendWorkload: Workload = transactionsWorkload({
  write: "append",
  read: { listOf: "any" },
  check: checkListAppend,
});

/** The workload as `gyre test` runs it. */
export function txnListAppendTest(options: WorkloadOptions): TestWorkload {
  // G1a is the anomaly of reading what a failed transaction wrote.
  const allowsDirtyReads = !prohibitedBy(options.consistencyModels).has("G1a");
  return {
    ...transactionsTest(
      txnListAppendWorkload,
      "append",
      options,
      checkListAppend,
    ),
    // A failure is provisional if the rest of the run could still explain it.
    isProvisional({ check }) {
      // A later transaction may still append an element that nobody has written yet.
      if (check === "unwritten") return true;
      // A cycle of writes (G0) goes away if one of its transactions turns out to have
      // failed, or if later reads disagree on the order. A model without dirty reads
      // prohibits both of those too, so there the test fails either way.
      const isWriteCycle = check.startsWith("G0");
      return isWriteCycle && allowsDirtyReads;
    },
  };
}
