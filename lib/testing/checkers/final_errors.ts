/** Finds a node that keeps refusing a final request. Maelstrom ignores such a node, and so checks nothing on it. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode } from "../../util/errors.ts";
import { groupBy } from "../../util/group_by.ts";
import { problem } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** A search repeats a refused final request this often, because a node may refuse it until it knows a leader. */
export const FINAL_REPEATS = 4;
/** The time over which those repeats are spread, in ms. */
export const FINAL_PATIENCE_MS = 30_000;

/** These errors answer a request, unlike those that refuse it. */
const ANSWERS: readonly (number | undefined)[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
  ErrorCode.txnConflict,
];

/** Whether a request succeeded, or got an error that may be its right answer. */
export function isServed({ status, code }: HistoryEntry): boolean {
  return status === "ok" || ANSWERS.includes(code);
}

/** Whether a request got any other error. */
export function isRefused(entry: HistoryEntry): boolean {
  return entry.code !== undefined && !isServed(entry);
}

/** Returns a finding for the first node that has refused all repeats of a final request. */
export function checkFinalErrors(history: readonly HistoryEntry[]): Finding[] {
  const repeats = history.filter(({ final, probe, follows }) =>
    final && probe && follows === undefined
  );
  const byRequest = groupBy(
    repeats,
    ({ node, request }) => `${node} ${canonical(request)}`,
  );
  const last = [...byRequest.values()]
    .map((attempts) => attempts[FINAL_REPEATS - 1])
    .find((attempt) => attempt !== undefined && isRefused(attempt));
  if (last === undefined) return [];
  const { node, request, f, error } = last;
  const type = request?.type ?? f;
  const text = `${node} refused its final "${type}" ${
    FINAL_REPEATS + 1
  } times on a healthy network: ${error}`;
  const facts = problem("unavailable", [last], text, { type });
  return [{ check: "progress", outcome: "fail", ...facts }];
}
