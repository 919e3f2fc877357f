/** Checks the results and the errors of the callback exercise's `reap_expired_callbacks`. */
import { plural } from "../../util/plural.ts";
import { shortenMiddle } from "../util/shorten.ts";
import type { CallbackEvent, Scan } from "./callback_events.ts";
import { type Problem, problem, toFailures, toFindings } from "./finding.ts";
import type { Finding } from "./history.ts";

/** A long error is cut down to this many characters at each end. */
const ERROR_END_LENGTH = 100;

/** Returns the first error that has ended a scan, but not the reaper. */
export function findCaughtError(
  events: readonly CallbackEvent[],
): Problem | undefined {
  const error = events.find((event) => event.kind === "caught-error");
  if (error === undefined) return undefined;
  const detail = shortenMiddle(
    error.text.replace(/\s+/g, " "),
    ERROR_END_LENGTH,
  );
  return {
    text:
      `the program caught an error that had ended reap_expired_callbacks: ${detail}`,
    detail,
    mistake: "scan-fails",
    places: error.place ? [error.place] : [],
  };
}

/** Checks that no error has ended a scan. That is only a hint, as later scans may make up for it. */
export function checkScanErrors(events: readonly CallbackEvent[]): Finding[] {
  const error = findCaughtError(events);
  return error ? toFailures("scan-errors", [error]) : [];
}

/**
 * Checks the results of `reap_expired_callbacks`, if the run has any. Each must be
 * the number of callbacks that its scan has called, or each a running total.
 */
export function checkReportedNumber(
  events: readonly CallbackEvent[],
): Finding[] {
  const scans = events.filter((event) => event.kind === "scan");
  if (scans.length === 0) return [];
  const isTotal = scans.every(({ result, allCalls }) => result === allCalls);
  const wrong = scans.find(({ result, calls }) => result !== calls);
  const problems = wrong && !isTotal ? [toProblem(wrong)] : [];
  return toFindings("reported-number", problems, plural(scans.length, "scan"));
}

function toProblem({ result, calls }: Scan): Problem {
  const callbacks = plural(calls, "callback");
  const text =
    `reap_expired_callbacks returned ${result}, but it had called ${callbacks}`;
  return problem("wrong-value", [], text, { mistake: "wrong-number" });
}
