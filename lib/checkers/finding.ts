/** Turns the problems that a checker found into findings. */
import type { Finding } from "./history.ts";

/** The maximum number of problems that a check lists. */
export const MAX_LISTED = 5;

/**
 * Returns a finding for each of the first problems, or one that the check passed.
 *
 * @param check The check's name.
 * @param problems Descriptions of the problems.
 * @param passed The text if there are none.
 */
export function finding(
  check: string,
  problems: readonly string[],
  passed: string,
): Finding[] {
  if (problems.length === 0) return [{ check, outcome: "pass", text: passed }];
  const listed = problems.slice(0, MAX_LISTED);
  const others = problems.length - listed.length;
  const findings = listed.map((text): Finding => ({
    check,
    outcome: "fail",
    text,
  }));
  const text = `and ${others} more`;
  return others > 0
    ? [...findings, { check, outcome: "fail", text, unlisted: others }]
    : findings;
}
