/** Picks the few operations that show why a register's history is not linearizable. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { casArguments } from "./register_model.ts";

/**
 * Describes a failed search.
 *
 * @param stuck The operation that no order could include.
 * @param entries All operations on its register.
 */
export function reportConflict(
  stuck: HistoryEntry,
  entries: NonEmpty<HistoryEntry>,
): Problem {
  const { key } = entries[0];
  const register = `key ${canonical(key)}`;
  const operation = describeOperation(stuck);
  const text =
    `${register}: no order explains its ${entries.length} operations; none got past ${operation}`;
  const related = findRelated(stuck, entries);
  const values = [valueBefore(stuck), ...related.map(valueAfter)];
  return keyProblem("not-linearizable", [stuck, ...related], text, key, values);
}

/**
 * Returns the latest operation that had left a contradictory value, and the latest
 * one that may have stored a suitable value, if they exist. For "write 1, write 2,
 * read 1", these are "write 2" and "write 1".
 */
function findRelated(
  stuck: HistoryEntry,
  entries: readonly HistoryEntry[],
): HistoryEntry[] {
  const expected = canonical(valueBefore(stuck));
  // A refused `cas` claims that the register had any value but the expected one.
  const needsOtherValue = stuck.code === ErrorCode.preconditionFailed;
  const leavesSuitableValue = (entry: HistoryEntry) => {
    const value = canonical(valueAfter(entry));
    return needsOtherValue ? value !== expected : value === expected;
  };
  const byStart = entries.toSorted((a, b) => a.invokedAt - b.invokedAt);
  const contradiction = byStart.findLast((entry) => {
    const hadSucceeded = entry.status === "ok" &&
      entry.completedAt < stuck.invokedAt;
    return hadSucceeded && valueAfter(entry) !== null &&
      !leavesSuitableValue(entry);
  });
  const source = byStart.findLast((entry) => {
    const mayHaveWritten = entry.f !== "read" && entry.status !== "fail" &&
      entry.invokedAt <= stuck.completedAt;
    return entry !== stuck && mayHaveWritten && leavesSuitableValue(entry);
  });
  return [contradiction, source].filter((entry) => entry !== undefined);
}

/** Returns the value that a read has found or that a `cas` expects; `null` for a missing key. */
function valueBefore(entry: HistoryEntry): unknown {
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
