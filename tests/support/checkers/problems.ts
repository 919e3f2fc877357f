/** Assertions on the findings of checkers. */
import { assertEquals } from "@std/assert";
import type { Finding } from "../../../lib/testing/checkers/history.ts";
import { canonical } from "../../../lib/util/canonical.ts";

/**
 * Asserts the findings that are not passes. Each has two lines: its facts, such as
 * "set: duplicate, operations [2], values [1]", and its text.
 */
export function assertProblems(
  findings: readonly Finding[],
  ...lines: string[]
): void {
  const problems = findings.filter(({ outcome }) => outcome !== "pass");
  assertEquals(
    problems.flatMap((found) => [formatFacts(found), found.text]),
    lines,
  );
}

export function assertNoProblems(findings: readonly Finding[]): void {
  assertProblems(findings);
}

/** Returns "check: text" for each pass. */
export function passTexts(findings: readonly Finding[]): string[] {
  return findings.filter(({ outcome }) => outcome === "pass").map((
    { check, text },
  ) => `${check}: ${text}`);
}

function formatFacts(found: Finding): string {
  const outcome = found.outcome === "fail" ? "" : ` (${found.outcome})`;
  let text = `${found.check}${outcome}: ${found.kind}`;
  for (const name of ["operations", "keys", "values", "type"] as const) {
    if (found[name]) text += `, ${name} ${canonical(found[name])}`;
  }
  return text;
}
