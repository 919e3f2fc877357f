/** Decides whether `gyre sim` may reproduce a failed test in a short run. */
import { listProblems } from "../../tools/diagnosis/analysis/problems.ts";
import { isFailingGrade } from "../../tools/diagnosis/analysis/ending.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { TestResult } from "../../tools/runner/result.ts";
import { SAMPLES_CHECK } from "../../tools/runner/samples/workload_samples.ts";
import { judged } from "../../tools/search/judge.ts";

/** A test that fails within this many requests needs no shorter run. */
const FEW_REQUESTS = 3;

/**
 * Whether a short run could reproduce a test's failure. It can't for a missed
 * limit or a success rate that is too low, because measuring those takes many
 * requests.
 */
export function canShrink(
  result: TestResult,
  { availability }: TestOptions,
): boolean {
  if (result.outcome === "valid" || result.history.length <= FEW_REQUESTS) {
    return false;
  }
  const [problem] = listProblems(result);
  // A search doesn't play samples.
  if (problem?.check === SAMPLES_CHECK) return false;
  // If every request must succeed, a single one can show the failure.
  const isRateTooLow = problem?.kind === "unavailable" && availability !== 1;
  if (isRateTooLow) return false;
  const demands = { strict: false, mustSucceed: problem?.type };
  return isFailingGrade(judged(result, demands).outcome);
}
