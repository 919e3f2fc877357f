/**
 * Runs the detectors that trace a wrong result to misuse of a key-value store.
 */
import type { HistoryEntry } from "../../../checkers/history.ts";
import type { Subject } from "../../messages/subject.ts";
import { type Access, replayStores, selectUntil } from "./accesses.ts";
import { selectCounterAccesses } from "./counter_keys.ts";
import { findIgnoredConflict } from "./ignored_conflict.ts";
import {
  type FaultyUpdate,
  type StoreMisuse,
  toFaultyUpdate,
} from "./misuse.ts";
import { findOverwrite } from "./overwrite.ts";
import { findStaleAppend, findStaleRead } from "./stale_read.ts";
import { isAboutCounter } from "./versions.ts";

/**
 * Returns at most one misuse of each kind, among the keys that concern the
 * problem.
 */
export function findStoreMisuses(subject: Subject): StoreMisuse[] {
  const { operations, table } = subject;
  const [wrongOperation] = operations;
  // These misuses explain wrong results, not errors or timeouts.
  if (wrongOperation?.status !== "ok") return [];

  const accesses = replayStores(table);
  const counterAccesses = overcountsGrowOnlySum(wrongOperation, subject)
    ? []
    : selectCounterAccesses(accesses, wrongOperation, table);
  // The wrong result may be contradicted by an operation that completes later,
  // so search the accesses until all successful operations involved have
  // completed.
  const lastToComplete = operations
    .filter(({ status }) => status === "ok")
    .reduce((a, b) => a.completedAt < b.completedAt ? b : a, wrongOperation);
  const suspects = isAboutCounter(subject)
    ? counterAccesses
    : selectUntil(accesses, lastToComplete);

  const staleRead =
    findStaleRead(wrongOperation, suspects, accesses, subject) ??
      findStaleAppend(accesses, subject);
  return [
    findOverwrite(suspects, accesses, subject),
    staleRead,
    findStoredNull(counterAccesses),
    findIgnoredConflict(counterAccesses, subject),
  ].filter((cause) => cause !== undefined);
}

/**
 * Whether a read returned too large a sum, although no addition was negative. A
 * stale read or a lost update could only have made that sum too small.
 */
function overcountsGrowOnlySum(
  read: HistoryEntry,
  { problem, history }: Subject,
): boolean {
  // The checker lists the wrong result, followed by the sums that it expected.
  const greatestExpectedSum = Number(problem.values?.at(-1));
  const isTooLarge = Number(read.result) > greatestExpectedSum;
  const isDecrement = ({ value }: HistoryEntry) => Number(value) < 0;
  return isTooLarge && !history.some(isDecrement);
}

/**
 * Finds a write whose sum is missing or `null`. JSON serializes `NaN` as
 * `null`.
 */
function findStoredNull(accesses: readonly Access[]): FaultyUpdate | undefined {
  const write = accesses.find(({ didWrite, value }) =>
    didWrite && (value === undefined || value === null)
  );
  return write ? toFaultyUpdate("null-stored", write) : undefined;
}
