/** Describes an operation on a register by the value that it needs, and the value that it leaves. */
import { canonical } from "../../../util/canonical.ts";
import { ErrorCode } from "../../../util/errors.ts";
import type { HistoryEntry } from "../history.ts";
import { valueAfter, valueBefore } from "./register_model.ts";

/** The value of a key that doesn't exist, as canonical JSON. */
export const NOTHING: string = canonical(null);

/** An operation, with the values that it needs and leaves as canonical JSON. */
export interface Access {
  entry: HistoryEntry;
  before: string;
  after: string;
  /** The latest time at which the operation can take effect. */
  endMs: number;
}

/** Returns the accesses of some operations, in the order of their requests. */
export function toAccesses(entries: readonly HistoryEntry[]): Access[] {
  return entries.toSorted((a, b) => a.invokedAt - b.invokedAt)
    .map((entry) => ({
      entry,
      before: canonical(valueBefore(entry)),
      after: canonical(valueAfter(entry)),
      endMs: entry.status === "info" ? Infinity : entry.completedAt,
    }));
}

/** Returns the operations of some accesses. */
export function entriesOf(accesses: readonly Access[]): HistoryEntry[] {
  return accesses.map(({ entry }) => entry);
}

/** Whether an operation's reply says something about the value that it found. */
export function makesClaim(
  { entry, after }: Access,
  checkRefusals: boolean,
): boolean {
  const { f, status, code } = entry;
  if (status === "ok") {
    return f === "read" ? checkRefusals || after !== NOTHING : f === "cas";
  }
  const isAboutValue = code === ErrorCode.keyDoesNotExist ||
    code === ErrorCode.preconditionFailed;
  return checkRefusals && status === "fail" && isAboutValue;
}

/** Whether an operation is a write or a `cas` that was not refused. */
export function mayHaveWritten({ entry }: Access): boolean {
  return entry.f !== "read" && entry.status !== "fail";
}

/** Whether a read or a `cas` relies on a write. A register starts without a value, so that state needs none. */
export function needsWrite({ entry, before }: Access): boolean {
  return entry.f !== "write" && entry.status !== "fail" && before !== NOTHING;
}

/** Whether an operation's reply is right for a register with this value. */
export function accepts({ entry, before }: Access, value: string): boolean {
  const needsOtherValue = entry.code === ErrorCode.preconditionFailed;
  return needsOtherValue ? value !== before : value === before;
}
