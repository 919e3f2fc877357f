/** Judges a simulation by its history and its violations. */
import { checkFinalAnswers } from "../../checkers/final_errors.ts";
import { checkSucceeded } from "../../checkers/succeeded.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { show } from "../../../core/rpc/message.ts";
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

const FINDING_OUTCOMES: readonly Finding["outcome"][] = [
  "pass",
  "fail",
  "unknown",
];

/** The facts that findings depend on, besides the history. */
export interface HistoryContext {
  /** Whether any node has written to a key-value service. */
  hasServiceWrites: boolean;
  /** Whether nodes have crashed, and each of them had a journal. */
  hasJournals: boolean;
  /** Whether the user has supplied custom checks. */
  hasChecks: boolean;
  /** Whether the run forces elections. */
  hasElections: boolean;
  /**
   * Whether an intervention sent messages that the workload's checker doesn't
   * know about.
   */
  hasForeignMessages: boolean;
}

/**
 * Checks a history with the workload's checker, and checks that some operations
 * succeeded. Failures become "unknown" if `hasForeignMessages` is set.
 *
 * @throws {TypeError} The workload's checker has returned something invalid.
 */
export function judgeHistory(
  workload: Workload | undefined,
  history: readonly HistoryEntry[],
  context: HistoryContext,
): Finding[] {
  const { hasChecks, hasElections, hasForeignMessages } = context;
  if (workload === undefined) return hasChecks ? [] : [NOTHING_CHECKED];
  const workloadFindings = runChecker(workload, history, context);
  const findings = [
    ...workloadFindings,
    // An election run sends its own final reads, and only to leaders.
    ...hasElections ? [] : checkFinalAnswers(history, workloadFindings),
    ...checkSucceeded(history),
  ];
  return hasForeignMessages ? findings.map(downgradeFailure) : findings;
}

/** A workload may have a stricter checker for nodes whose data survives a crash. */
function runChecker(
  workload: Workload,
  history: readonly HistoryEntry[],
  { hasServiceWrites, hasJournals }: HistoryContext,
): Finding[] {
  const stricter = hasServiceWrites || hasJournals
    ? workload.checkStored?.(history)
    : undefined;
  if (stricter) {
    validateFindings(stricter);
    const hasFailed = stricter.some(({ outcome }) => outcome === "fail");
    // Nodes with journals each have their own copy, so the usual rules hold, too.
    if (hasServiceWrites || hasFailed) return stricter;
  }
  const findings = workload.check(history);
  validateFindings(findings);
  return findings;
}

/** Validates the result of a user's checker, so that a misspelt outcome can't pass. */
function validateFindings(findings: unknown): void {
  if (!Array.isArray(findings)) {
    throw new TypeError(
      `'workload.check' must return a list of findings, got ${show(findings)}`,
    );
  }
  for (const finding of findings) {
    if (FINDING_OUTCOMES.includes(finding?.outcome)) continue;
    const actual = show(finding?.outcome ?? finding);
    throw new TypeError(
      `'workload.check' must return findings with the 'outcome' "pass", "fail" or "unknown", got ${actual}`,
    );
  }
}

/**
 * Downgrades a failure to "unknown". Messages sent by interventions are missing
 * from the history, so correct behaviour can look like a failure.
 */
function downgradeFailure(finding: Finding): Finding {
  if (finding.outcome !== "fail") return finding;
  const text =
    `${finding.text}; messages sent by interventions may be the reason`;
  return { ...finding, outcome: "unknown", text };
}

/**
 * Returns the outcome of a simulation and its reasons. Only violations fail a
 * simulation, so the caller must record failed findings as violations first.
 */
export function decideOutcome(
  violations: readonly Violation[],
  findings: readonly Finding[],
): { outcome: Outcome; reasons: string[] } {
  const undecided = findings.filter(({ outcome }) => outcome === "unknown");
  const reasons = [...violations, ...undecided].map(({ check, text }) =>
    `${check}: ${text}`
  );
  const [first] = violations;
  // Later violations may follow from a bug in Gyre.
  if (first) {
    return { outcome: first.isGyreBug ? "undecided" : "fail", reasons };
  }
  return { outcome: undecided.length > 0 ? "undecided" : "pass", reasons };
}
