/** Checks the number that a reaper reports, in the callback exercise. */
import { plural } from "../../util/plural.ts";
import type { CallbackEvent, Scan } from "./callback_events.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding } from "./history.ts";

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
