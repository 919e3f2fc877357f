/** Decides whether a busy machine could be the reason for the result of a test in real time. */
import type { Summary } from "../report/summary.ts";
import { causesOfTest } from "../report/test_causes.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import { mayBeDelay } from "../search/judge.ts";

/** A node that answers all its requests also gets to repeat a message within this time, in ms. */
const AMPLE_RECOVERY_MS = 10_000;

/** Whether a delay could explain that a test did not pass, or that it passed with unanswered requests. */
export function mayBeDelayed(
  result: TestResult,
  { passed }: Pick<Summary, "passed">,
  { recoveryMs }: Pick<TestOptions, "recoveryMs">,
): boolean {
  const hasUnanswered = result.history.some(({ unanswered }) => unanswered);
  if (passed) return hasUnanswered;
  // With --strict, a hint fails the test, such as one on a late reply.
  if (result.outcome === "valid") return true;
  // A partition has dropped each copy of a value, and no node has sent it again.
  const isLost = causesOfTest(result).some(({ kind }) => kind === "value-lost");
  const hadTime = !hasUnanswered && recoveryMs >= AMPLE_RECOVERY_MS;
  return mayBeDelay(result) && !(isLost && hadTime);
}
