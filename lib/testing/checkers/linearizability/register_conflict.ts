/** Picks the few operations that show why a register's history is not linearizable. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { casArguments } from "./register_model.ts";

/**
 * Builds the problem report for a register whose history is not linearizable.
 *
 * @param stuckEntry The operation that the search could not linearize.
 * @param entries All operations on the register.
 */
export function conflictProblem(
  stuckEntry: HistoryEntry,
  entries: NonEmpty<HistoryEntry>,
): Problem {
  const { key } = entries[0];
  const register = `key ${canonical(key)}`;
  const operation = describeOperation(stuckEntry);
  const text =
    `${register}: no order explains its ${entries.length} operations; none got past ${operation}`;
  const related = findRelatedOperations(stuckEntry, entries);
  const values = [expectedValue(stuckEntry), ...related.map(valueAfter)];
  return keyProblem(
    "not-linearizable",
    [stuckEntry, ...related],
    text,
    key,
    values,
  );
}

/**
 * Returns up to two operations that explain the conflict:
 * - The last operation that succeeded before `stuckEntry` started, and read or wrote
 *   an incompatible value. A read of a missing key has no value, so it doesn't count.
 * - The last other operation that may have written a compatible value by the time
 *   `stuckEntry` ended.
 *
 * "Last" refers to the start time. For the history "write 1, write 2, read 1", the
 * two operations are "write 2" and "write 1".
 */
function findRelatedOperations(
  stuckEntry: HistoryEntry,
  entries: readonly HistoryEntry[],
): HistoryEntry[] {
  const expected = canonical(expectedValue(stuckEntry));
  // A refused `cas` claims that the register had any value but the expected one.
  const needsOtherValue = stuckEntry.code === ErrorCode.preconditionFailed;
  const leavesCompatibleValue = (entry: HistoryEntry) => {
    const value = canonical(valueAfter(entry));
    return needsOtherValue ? value !== expected : value === expected;
  };
  const sortedByStart = entries.toSorted((a, b) => a.invokedAt - b.invokedAt);
  const lastConflicting = sortedByStart.findLast((entry) => {
    const hadSucceeded = entry.status === "ok" &&
      entry.completedAt < stuckEntry.invokedAt;
    if (!hadSucceeded) return false;
    const leavesValue = valueAfter(entry) !== null;
    return leavesValue && !leavesCompatibleValue(entry);
  });
  const lastCompatibleWrite = sortedByStart.findLast((entry) => {
    if (entry === stuckEntry) return false;
    const mayHaveWritten = entry.f !== "read" && entry.status !== "fail";
    const startedInTime = entry.invokedAt <= stuckEntry.completedAt;
    return mayHaveWritten && startedInTime && leavesCompatibleValue(entry);
  });
  return [lastConflicting, lastCompatibleWrite].filter((entry) =>
    entry !== undefined
  );
}

/**
 * Returns a read's result, or the `from` value of a `cas`. Returns `null` if the
 * node reported that the key does not exist, or if there is no such value.
 */
function expectedValue(entry: HistoryEntry): unknown {
  if (entry.code === ErrorCode.keyDoesNotExist) return null;
  if (entry.f !== "cas") return entry.result ?? null;
  const [from = null] = casArguments(entry);
  return from;
}

/** Returns the register's value after an operation, assuming that it succeeded. */
function valueAfter(entry: HistoryEntry): unknown {
  if (entry.f === "read") return entry.result ?? null;
  if (entry.f !== "cas") return entry.value ?? null;
  const [, to = null] = casArguments(entry);
  return to;
}

function describeOperation(
  { index, f, value, result, status, error }: HistoryEntry,
): string {
  const operand = f === "read" && status === "ok" ? result : value;
  let text = `operation ${index}, ${f}`;
  if (operand !== undefined) text += ` ${canonical(operand)}`;
  if (status === "fail") text += `, refused with ${error}`;
  return text;
}
