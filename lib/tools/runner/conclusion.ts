/**
 * Checks the history of a test: all its requests with their outcomes. Problems
 * that Maelstrom would report are findings. Problems that only stricter checks
 * reveal are hints.
 */
import { checkFinalAnswers } from "../../testing/checkers/final_errors.ts";
import { problem } from "../../testing/checkers/finding.ts";
import {
  countRequests,
  type Finding,
  type HistoryEntry,
} from "../../testing/checkers/history.ts";
import { checkSucceeded } from "../../testing/checkers/succeeded.ts";
import type { Workload } from "../../testing/maelstrom/workload.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import { isComplete, isOpen } from "./load.ts";

/**
 * The largest history that is searched for hints, counted in the elements of
 * all results. Searching that many takes about a second.
 */
const MAX_HINT_SIZE = 1_000_000;

/** The check whose finding repeats the first wrong output of a node. */
export const OUTPUT_CHECK = "output";

/** The result of all checks. */
export type Outcome = "valid" | "invalid" | "unknown";

/**
 * Makes all checks that Maelstrom makes.
 *
 * @param availability The fraction of the requests that must succeed.
 */
export function checkHistory(
  workload: Workload,
  history: readonly HistoryEntry[],
  availability = 0,
): Finding[] {
  if (history.length === 0) return []; // as with --rate 0
  const findings = workload.check(history);
  return [
    ...findings,
    ...workload.endsLikeMaelstrom ? [] : checkFinalAnswers(history, findings),
    ...checkEachTypeSucceeds(history)
      .filter((finding) => !isOptional(finding, workload)),
    checkAvailability(history, availability),
  ];
}

/**
 * Returns the failures that the start of a history proves, however it would
 * have continued.
 */
export function provenFailures(
  workload: Workload,
  history: readonly HistoryEntry[],
  availability: number | undefined,
): Finding[] {
  if (history.length === 0) return [];
  const ended = history.filter((entry) => !isOpen(entry));
  const findings = workload.needsWholeHistory ? [] : workload.check(history);
  const certain = findings
    .filter((finding) => !workload.isProvisional?.(finding, history));
  // Only a demand for total availability can fail early. Enough later successes
  // would meet any lower demand.
  if (availability === 1) certain.push(checkAvailability(ended, availability));
  const proven = certain.filter(({ outcome }) => outcome === "fail");
  return [...proven, ...findRefusedTypes(proven, ended)];
}

/**
 * If `failures` blame a refused request, and no request of its type has
 * succeeded, returns the finding about that type. It says more than a single
 * refusal. Both findings start with the same operation.
 */
function findRefusedTypes(
  failures: readonly Finding[],
  history: readonly HistoryEntry[],
): Finding[] {
  const refusedOperations = failures
    .filter(({ kind }) => kind === "unavailable")
    .map(firstOperationOf);
  return checkEachTypeSucceeds(history)
    .filter((finding) => refusedOperations.includes(firstOperationOf(finding)));
}

/** Returns the index of the first operation that a finding blames, if any. */
function firstOperationOf({ operations }: Finding): number | undefined {
  return operations?.[0];
}

/**
 * Whether a test may stop, because the start of its history proves a failure. A
 * missing reply isn't enough: the rest of the test shows whether the node is
 * stuck.
 */
export function isCertainFailure(
  workload: Workload,
  history: readonly HistoryEntry[],
  availability: number | undefined,
): boolean {
  const blamesAnsweredRequest = (finding: Finding) => {
    const firstIndex = firstOperationOf(finding);
    const first = history.find(({ index }) => index === firstIndex);
    return first !== undefined && !first.unanswered;
  };
  return provenFailures(workload, history, availability).some(
    blamesAnsweredRequest,
  );
}

/**
 * Makes stricter checks than Maelstrom.
 *
 * @returns The problems; none if the history is incomplete, or too large to be
 * searched quickly.
 */
export function findHints(
  workload: Workload,
  history: readonly HistoryEntry[],
): Finding[] {
  const isTooLarge = countResultElements(history) > MAX_HINT_SIZE;
  if (isTooLarge || !isComplete(history)) return [];
  const findings = [
    ...workload.checkForHints?.(history) ?? [],
    ...checkEachTypeSucceeds(history)
      .filter((finding) => isOptional(finding, workload)),
  ];
  return findings.filter(({ outcome }) => outcome === "fail");
}

function countResultElements(history: readonly HistoryEntry[]): number {
  return history.reduce(
    (sum, { result }) => sum + (Array.isArray(result) ? result.length : 1),
    0,
  );
}

/** Whether a finding is about a type of request that Maelstrom doesn't require to succeed. */
function isOptional(
  { type }: Finding,
  { optionalRequestTypes = [] }: Workload,
): boolean {
  return type !== undefined && optionalRequestTypes.includes(type);
}

/**
 * In Maelstrom, a test is invalid if no request of some type succeeded.
 *
 * Promise: Each type of request succeeds at least once.
 * Source: docs/reference/verdicts.md#errors-and-missing-replies
 */
function checkEachTypeSucceeds(history: readonly HistoryEntry[]): Finding[] {
  return checkSucceeded(history).map((finding) =>
    finding.kind === "none-succeeded"
      ? { ...finding, outcome: "fail" }
      : finding
  );
}

/**
 * Promise: The share of the requests that `--availability` names succeeds.
 * Source: docs/reference/verdicts.md#errors-and-missing-replies
 */
function checkAvailability(
  history: readonly HistoryEntry[],
  availability: number,
): Finding {
  const check = "availability";
  const failed = history.filter(({ status }) => status !== "ok");
  // A follow-up, such as the commit after a Kafka poll, isn't counted as a
  // request. If it fails, that counts against the request that it follows.
  const requests = countRequests(history);
  const summary = `${failed.length} of ${requests} requests failed`;
  const hasEnough = requests - failed.length >= availability * requests;
  if (hasEnough || !isNonEmpty(failed)) {
    return { check, outcome: "pass", text: summary };
  }
  const allowed = Math.floor((1 - availability) * requests);
  const limit = availability === 1
    ? "total availability allows no failures"
    : `an availability of ${availability} allows ${allowed}`;
  const [first] = failed;
  const { index, error = "no reply" } = first;
  const text = `${summary}, but ${limit}: operation ${index} got "${error}"`;
  return {
    check,
    outcome: "fail",
    ...problem("unavailable", [first], text),
  };
}

/** The outcome of all checks together. */
export function combineOutcomes(findings: readonly Finding[]): Outcome {
  if (findings.some(({ outcome }) => outcome === "fail")) return "invalid";
  const isUnknown = findings.some(({ outcome }) => outcome === "unknown");
  return isUnknown ? "unknown" : "valid";
}
