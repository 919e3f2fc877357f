/**
 * Finds the kind of data from the built-in checker that a run has used. This
 * serves users' workloads, and calls of `explain`, that pass no `dataKind`.
 */
import {
  type CheckName,
  isFromCheck,
  LOG_CHECK_NAMES,
  OTHER_TRANSACTION_CHECK_NAMES,
} from "./check_name.ts";
import { CONSISTENCY_MODELS, prohibitedBy } from "./consistency.ts";
import type { DataKind } from "./data_kind.ts";
import type { Operation } from "./history.ts";

/** Returns the kind of data that `findings` are about, unless all are from other checkers. */
export function findCheckedKind(
  findings: readonly { check: string }[],
  history: readonly Operation[],
): DataKind | undefined {
  const hasCheck = (...names: readonly CheckName[]) =>
    findings.some((finding) => isFromCheck(finding, ...names));
  if (hasCheck("unique-ids")) return "ids";
  // A user's check may well be named "linearizable" or "lost", and some checkers
  // share names. So the operations must fit, too.
  const hasOnly = (...names: string[]) =>
    history.every(({ f }) => names.includes(f));
  if (hasCheck("set") && hasOnly("add", "read")) return "set";
  if (hasCheck("counter") && hasOnly("add", "read")) return "counter";
  if (hasCheck("linearizable") && hasOnly("read", "write", "cas")) {
    return "registers";
  }
  const hasOperation = (name: string) => history.some(({ f }) => f === name);
  if (hasCheck(...LOG_CHECK_NAMES) && hasOperation("send")) return "logs";
  const hasTransactionCheck = hasCheck(
    ...prohibitedBy(CONSISTENCY_MODELS),
    ...OTHER_TRANSACTION_CHECK_NAMES,
    "lost-update",
  );
  return hasTransactionCheck && hasOperation("txn")
    ? "transactions"
    : undefined;
}
