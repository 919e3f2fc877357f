/** Judges a simulation by its history and its violations. */
import { checkSucceeded } from "../../checkers/succeeded.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { checkFindings } from "../check_options.ts";
import type { Outcome, Violation } from "../result.ts";
import type { Workload } from "../../maelstrom/workload.ts";

/** The finding of a simulation without a workload and without checks. */
const NOTHING_CHECKED: Finding = {
  check: "succeeded",
  outcome: "unknown",
  kind: "unchecked",
  text:
    "nothing was checked except the invariants: add a 'workload' or 'checks'",
};

/** The facts that findings depend on, besides the history. */
export interface FindingsOptions {
  /** Whether nodes have changed a key of a service. */
  hasStored: boolean;
  /** Whether the simulation has checks of the user. */
  hasChecks: boolean;
  /** Whether an intervention sent messages that the workload's checker doesn't know about. */
  hasForeignMessages: boolean;
}

/**
 * Checks a history.
 *
 * @param workload The workload, if there is one.
 * @param options The facts that findings depend on, besides the history.
 */
export function findingsOf(
  workload: Workload | undefined,
  history: readonly HistoryEntry[],
  { hasChecks, hasForeignMessages, hasStored }: FindingsOptions,
): Finding[] {
  if (workload === undefined) return hasChecks ? [] : [NOTHING_CHECKED];
  const found = hasStored && workload.checkStored?.(history) ||
    workload.check(history);
  checkFindings(found);
  const findings = [...found, ...checkSucceeded(history)];
  if (!hasForeignMessages) return findings;
  return findings.map((finding) =>
    finding.outcome === "fail"
      ? {
        ...finding,
        outcome: "unknown",
        text:
          `${finding.text}; messages sent by interventions may be the reason`,
      }
      : finding
  );
}

/** Returns the outcome of a simulation and its reasons. */
export function outcomeOf(
  violations: readonly Violation[],
  findings: readonly Finding[],
): { outcome: Outcome; reasons: string[] } {
  const undecided = findings.filter(({ outcome }) => outcome === "unknown");
  const reasons = [...violations, ...undecided].map(({ check, text }) =>
    `${check}: ${text}`
  );
  if (violations.length > 0) return { outcome: "fail", reasons };
  return { outcome: undecided.length > 0 ? "undecided" : "pass", reasons };
}
