/**
 * Checks the errors of final requests: those that are sent at the end of a run, when
 * the network is healthy. Maelstrom ignores such errors, and so never checks the
 * state of their nodes.
 */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { problem, undecided } from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";

/**
 * The maximum number of times that a refused final request is retried. Even a
 * correct node may refuse requests until it has discovered the leader.
 */
export const FINAL_RETRIES = 4;
/** The default total of the pauses before the retries of a final request, in ms. */
export const FINAL_RETRY_WINDOW_MS = 30_000;

/**
 * The errors that describe the data or a conflict, so a healthy node may return
 * them.
 */
export const LEGITIMATE_ERRORS: readonly number[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
];

/** Whether a request succeeded or got a legitimate error, such as a missing key. */
export function isServed({ status, code }: HistoryEntry): boolean {
  if (status === "ok") return true;
  return code !== undefined && LEGITIMATE_ERRORS.includes(code);
}

/** Whether a request got an error reply other than the {@linkcode LEGITIMATE_ERRORS}. */
export function isRefused(entry: HistoryEntry): boolean {
  return entry.code !== undefined && !isServed(entry);
}

function isFinalRetry(
  { final, probe = false, follows }: HistoryEntry,
): boolean {
  // The history marks retries with `probe`. Follow-up requests inherit that flag,
  // but are not retries themselves.
  const isFollowUp = follows !== undefined;
  return final && probe && !isFollowUp;
}

/**
 * Returns a finding for the first node that refused the last retry of a final
 * request.
 *
 * Promise: In a search, a node doesn't refuse a final read five times.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
export function checkFinalErrors(history: readonly HistoryEntry[]): Finding[] {
  const retries = history.filter(isFinalRetry);
  const retriesByRequest = groupBy(
    retries,
    ({ node, request }) => `${node} ${canonical(request)}`,
  );
  // A request with fewer than `FINAL_RETRIES` retries has not used up its attempts.
  const lastRetry = [...retriesByRequest.values()]
    .map((attempts) => attempts[FINAL_RETRIES - 1])
    .filter((attempt) => attempt !== undefined)
    .find(isRefused);
  if (lastRetry === undefined) return [];
  const type = requestTypeOf(lastRetry);
  const attemptCount = 1 + FINAL_RETRIES;
  const text =
    `${lastRetry.node} refused its final "${type}" ${attemptCount} times on a healthy network: ${lastRetry.error}`;
  const refusal = problem("unavailable", [lastRetry], text, { type });
  return [{ check: "progress", outcome: "fail", ...refusal }];
}

/**
 * Leaves a run undecided if one of its final requests has failed on all nodes. The
 * workload's checker has then not seen that part of the state.
 *
 * @param findings The findings of that checker, which may say so already.
 */
export function checkFinalAnswers(
  history: readonly HistoryEntry[],
  findings: readonly Finding[],
): Finding[] {
  if (findings.some(({ kind }) => kind === "no-final-read")) return [];
  const finals = history
    .filter(({ final, follows }) => final && follows === undefined);
  const byRequest = groupBy(finals, ({ request }) => canonical(request));
  const [failed] = [...byRequest.values()]
    .find((entries) => !entries.some(showsState)) ?? [];
  if (failed === undefined) return [];
  const request = canonical(failed.request);
  const text =
    `the final request ${request} failed on every node, so the state at the end was not checked: ${failed.error}`;
  return [undecided("final", text, "no-final-read")];
}

/** A healthy node may report a conflict, but that says nothing about its data. */
function showsState(entry: HistoryEntry): boolean {
  return isServed(entry) && entry.code !== ErrorCode.txnConflict;
}
