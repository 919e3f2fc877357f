/** Decides whether a smaller run may be shown in place of the run that has failed. */
import { requestTypeOf } from "../../testing/checkers/history.ts";
import { isSameProblem } from "../../testing/checkers/same_problem.ts";
import { findNamedError } from "../diagnosis/analysis/node_error.ts";
import {
  describeEarlyEnd,
  listProblems,
  withoutNumbers,
} from "../diagnosis/analysis/problems.ts";
import { hasIgnoredNode } from "../diagnosis/analysis/stuck.ts";
import { provenCause } from "../diagnosis/case.ts";
import type { TestResult } from "../runner/result.ts";
import { type Demands, failureKind } from "./judge.ts";

/**
 * Whether a run fails in the same way as the original: it has the same problem, after
 * the same error of a node, and with the same evidence.
 *
 * @param cause The kind of cause that the run must prove, if any.
 */
export function failsInSameWay(
  result: TestResult,
  original: { result: TestResult; demands: Demands },
  cause: string | undefined,
): boolean {
  return failureKind(result) === failureKind(original.result) &&
    keepsProblem(result, original.result) &&
    identifyError(result) === identifyError(original.result) &&
    keepsRefusals(result, original.result, original.demands) &&
    keepsCause(result, cause);
}

/** Whether a run proves a kind of cause. Any run does if the kind is `undefined`. */
export function keepsCause(
  result: TestResult,
  cause: string | undefined,
): boolean {
  return cause === undefined || provenCause(result) === cause;
}

/** Whether a run has the same first rejected line, which a verdict leads with, and the same first problem. */
function keepsProblem(result: TestResult, original: TestResult): boolean {
  const [rejection] = original.rejections;
  const keepsRejection = rejection
    ? isSameProblem(rejection, result.rejections[0])
    : result.rejections.length === 0;
  if (!keepsRejection) return false;
  // Maelstrom ignores a node after such a line, so the problems are only its effects.
  if (hasIgnoredNode(original)) return true;
  const [problem] = listProblems(original);
  return problem === undefined ||
    isSameProblem(problem, listProblems(result)[0]);
}

/** Identifies the error that a verdict names, or the early end of a run. A source line is steadier than a text. */
function identifyError(result: TestResult): string {
  const error = findNamedError(result);
  const [place] = error?.stack ?? [];
  if (place) return `${place.file}:${place.line}`;
  return withoutNumbers(error?.text ?? describeEarlyEnd(result));
}

/**
 * Whether a run still has each way in which the demanded type of request
 * failed: each error code, and silence. Any part of a run without a success has
 * none either, so shrinking might otherwise keep only a follower's proper refusal.
 */
function keepsRefusals(
  result: TestResult,
  original: TestResult,
  { mustSucceed }: Demands,
): boolean {
  const listCodes = ({ history }: TestResult) =>
    history.filter((entry) => requestTypeOf(entry) === mustSucceed)
      .map(({ code }) => code);
  const kept = new Set(listCodes(result));
  return listCodes(original).every((code) => kept.has(code));
}
