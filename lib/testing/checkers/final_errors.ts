/**
 * Finds a node that keeps refusing a final request: one that is sent at the end of a
 * run, when the network is healthy. Maelstrom ignores such a node, and so never
 * checks its state.
 */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { problem } from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";

/**
 * The number of retries of a refused final request. A node may refuse it until
 * it knows a leader.
 */
export const FINAL_RETRIES = 4;
/** The time over which those retries are spread, in ms. */
export const FINAL_RETRY_WINDOW_MS = 30_000;

/** The errors that can be the correct answer of a healthy node. */
const LEGITIMATE_ERRORS: readonly (number | undefined)[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
];

/** Whether a request succeeded, or got an error that may be its right answer. */
export function isServed({ status, code }: HistoryEntry): boolean {
  return status === "ok" || LEGITIMATE_ERRORS.includes(code);
}

/** Whether a request got an error that can't be its right answer. */
export function isRefused(entry: HistoryEntry): boolean {
  return entry.code !== undefined && !isServed(entry);
}

/** Returns a finding for the first node that has refused all retries of a final request. */
export function checkFinalErrors(history: readonly HistoryEntry[]): Finding[] {
  // A retry has the flag `probe`. Entries with `follows` are its follow-up requests.
  const retries = history.filter(({ final, probe, follows }) =>
    final && probe && follows === undefined
  );
  const byRequest = groupBy(
    retries,
    ({ node, request }) => `${node} ${canonical(request)}`,
  );
  const last = [...byRequest.values()]
    .map((attempts) => attempts[FINAL_RETRIES - 1])
    .find((attempt) => attempt !== undefined && isRefused(attempt));
  if (last === undefined) return [];
  const type = requestTypeOf(last);
  const attempts = 1 + FINAL_RETRIES;
  const text =
    `${last.node} refused its final "${type}" ${attempts} times on a healthy network: ${last.error}`;
  const facts = problem("unavailable", [last], text, { type });
  return [{ check: "progress", outcome: "fail", ...facts }];
}
