/** Lists the results of all of a run's checks so far, for the page. */
import {
  type Finding,
  type HistoryEntry,
  INVARIANTS,
  type Violation,
} from "../../lib/testing/sim/mod.ts";
import type { Verdict } from "../frame.ts";
import { summarizeProblem } from "./headline.ts";

/** The names of the outcomes in the page. */
const OUTCOMES = {
  pass: "holds",
  fail: "broken",
  unknown: "unknown",
} as const;

/**
 * Returns the verdicts in the order of display: violations of the workload's
 * rules, the findings of its checker, and then Gyre's own invariants.
 */
export function listVerdicts(
  violations: readonly Violation[],
  findings: readonly Finding[],
  history: readonly HistoryEntry[],
): Verdict[] {
  // Keep the first violation of each check, because later ones may follow from
  // it.
  const byCheck = new Map(
    violations.toReversed().map((violation) => [violation.check, violation]),
  );
  const invariants = Object.entries(INVARIANTS).map(([name, rule]): Verdict => {
    const violation = byCheck.get(name);
    const text = violation?.text ?? rule;
    return {
      name,
      isOwn: false,
      outcome: violation ? "broken" : "holds",
      text,
      said: text.replaceAll("`", ""),
    };
  });
  const violated = [...byCheck.values()]
    .filter(({ check }) => !Object.hasOwn(INVARIANTS, check))
    .map((violation): Verdict => ({
      name: violation.check,
      isOwn: true,
      outcome: "broken",
      text: violation.text,
      said: summarizeProblem(violation, history),
    }));
  const checked = findings
    .filter(({ check }) => !violated.some(({ name }) => name === check))
    .map((finding): Verdict => ({
      name: finding.check,
      isOwn: true,
      outcome: OUTCOMES[finding.outcome],
      text: finding.text,
      said: summarizeProblem(finding, history),
    }));
  return [...violated, ...checked, ...invariants];
}
