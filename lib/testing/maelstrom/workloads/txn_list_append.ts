/** The workload `txn-list-append`. */
import { prohibitedBy } from "../../checkers/consistency.ts";
import { checkListAppend } from "../../checkers/list_append.ts";
import type { Workload } from "../workload.ts";
import type { KeyOperations, WorkloadOptions } from "../built_in.ts";
import {
  type TransactionKind,
  transactionsTest,
  transactionsWorkload,
} from "./transactions.ts";
import { isFromCheck } from "../../checkers/check_name.ts";

/** Transactions that read lists and append to them. */
const LISTS: TransactionKind = {
  writeType: "append",
  readSchema: { listOf: "any" },
  check: checkListAppend,
};

/** The workload `txn-list-append`: strict-serializable transactions over lists. */
export const txnListAppendWorkload: Workload = transactionsWorkload(LISTS);

/** Each list's first element is its key. A read with an append stands in for a `cas`. */
export const LIST_OPERATIONS: KeyOperations = {
  write: (key) => ({ f: "txn", value: [["append", key, key]] }),
  read: (key) => ({ f: "txn", value: [["r", key, null]] }),
  overwrite: (key, value) => ({ f: "txn", value: [["append", key, value]] }),
  cas: (key, _from, to) => ({
    f: "txn",
    value: [["r", key, null], ["append", key, to]],
  }),
};

/** Creates the `txn-list-append` workload for `gyre test`. */
export function txnListAppendTest(options: WorkloadOptions): Workload {
  // G1a is the anomaly of reading what a failed transaction wrote.
  const allowsDirtyReads = !prohibitedBy(options.consistencyModels).has("G1a");
  return {
    ...transactionsTest(LISTS, options),
    // A failure is provisional if the rest of the run could still explain it.
    isProvisional(finding) {
      // A later transaction may still append an element that nobody has written yet.
      if (isFromCheck(finding, "unwritten")) return true;
      // A write cycle (G0) disappears if one of its transactions turns out to have
      // failed, or if later reads disagree on the order. A model that prohibits
      // dirty reads treats both outcomes as anomalies too, so under such a model
      // the failure is final.
      const isWriteCycle = finding.check.startsWith("G0");
      return isWriteCycle && allowsDirtyReads;
    },
  };
}
