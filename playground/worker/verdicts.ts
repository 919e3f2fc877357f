/** The results of all checks so far. */
import {
  type Finding,
  type HistoryEntry,
  INVARIANTS,
  type Violation,
} from "../../lib/testing/sim/mod.ts";
import type { Verdict } from "../frame.ts";
import { titleOf } from "./result.ts";

/** The names of the outcomes in the page. */
const OUTCOMES = {
  pass: "holds",
  fail: "broken",
  unknown: "unknown",
} as const;

/** Returns the violations, the results of the workload's checker, and the invariants. */
export function verdictsOf(
  violations: readonly Violation[],
  findings: readonly Finding[],
  history: readonly HistoryEntry[],
): Verdict[] {
  // Keep the first violation of each check. Others may follow from it.
  const broken = new Map(
    violations.toReversed().map((one) => [one.check, one]),
  );
  const invariants = Object.entries(INVARIANTS).map(([name, text]): Verdict => {
    const how = broken.get(name)?.text;
    broken.delete(name);
    return {
      name,
      isOwn: false,
      outcome: how === undefined ? "holds" : "broken",
      text: how ?? text,
      said: (how ?? text).replaceAll("`", ""),
    };
  });
  const others = [...broken].map(([name, violation]): Verdict => ({
    name,
    isOwn: true,
    outcome: "broken",
    text: violation.text,
    said: titleOf(violation, history).join(": "),
  }));
  const checked = findings
    .filter(({ check }) => !broken.has(check))
    .map((finding): Verdict => ({
      name: finding.check,
      isOwn: true,
      outcome: OUTCOMES[finding.outcome],
      text: finding.text,
      said: titleOf(finding, history).join(": "),
    }));
  return [...others, ...checked, ...invariants];
}
