/** Chooses the checks that fit the way in which a test has ended, and runs them. */
import type { Finding, HistoryEntry } from "../../testing/checkers/history.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { isGyreOnlyWorkload } from "../../testing/maelstrom/workloads.ts";
import { checkHistory, OUTPUT_CHECK, provenFailures } from "./conclusion.ts";
import { NoVerdict } from "./early_end.ts";
import { findAlwaysMalformed } from "./fail_fast/malformed.ts";
import type { Rejection } from "./network.ts";
import type { TestOptions } from "./options.ts";

/** All that the checks need to know about a test. */
export interface TestRecord {
  options: Pick<TestOptions, "workload" | "availability">;
  workload: Workload;
  history: readonly HistoryEntry[];
  rejections: readonly Rejection[];
  /** Whether the test left out requests, because it seemed bound to fail. */
  hasStoppedEarly: boolean;
}

/**
 * Checks a test whose phases have all ended. After an early stop, only proven
 * failures count.
 *
 * @throws {NoVerdict} The test has stopped early, but no failure is proven.
 */
export function checkTest(record: TestRecord): Finding[] {
  if (record.hasStoppedEarly) return confirmEarlyStop(record);
  const wrongOutput = findWrongOutput(record);
  if (wrongOutput) return [wrongOutput];
  const { workload, history, options } = record;
  return checkHistory(workload, history, options.availability);
}

function confirmEarlyStop(record: TestRecord): Finding[] {
  const proven = findProvenFailures(record);
  if (proven.length > 0) return proven;
  const { workload, history, rejections } = record;
  const malformed = findAlwaysMalformed(workload, history, rejections);
  if (malformed) return [malformed];
  // A search for a linearization may reach its limit in the longer history.
  throw new NoVerdict(
    "the test was stopped for a failure that its final check can't confirm: add --no-fail-fast",
  );
}

/** Returns the failures that would stand however the test had continued. */
export function findProvenFailures(record: TestRecord): Finding[] {
  const wrongOutput = findWrongOutput(record);
  if (wrongOutput) return [wrongOutput];
  const { workload, history, options } = record;
  return provenFailures(workload, history, options.availability);
}

/**
 * Returns the first wrong output as a failure, in a workload of Gyre's own.
 * The history then lacks replies, so it must not be checked.
 *
 * Promise: A node prints only messages to stdout.
 * Source: docs/solutions/callback-exercise.md#the-callback-exercise
 */
export function findWrongOutput(
  { options, rejections: [first] }: TestRecord,
): Finding | undefined {
  if (!first || !isGyreOnlyWorkload(options.workload)) return undefined;
  return { ...first, check: OUTPUT_CHECK, outcome: "fail" };
}

/**
 * Whether a test fails even if its unanswered requests get a reply when they
 * are sent again.
 *
 * @throws {NoVerdict} The test has stopped early, but no failure is proven.
 */
export function failsAnyway(record: TestRecord): boolean {
  const lacksFinalReply = record.history
    .some(({ final, unanswered }) => final && unanswered);
  // In a short run, a type of request without a success is no failure.
  const isFailure = ({ outcome, kind }: Finding) =>
    outcome === "fail" && kind !== "none-succeeded";
  return lacksFinalReply || checkTest(record).some(isFailure);
}
