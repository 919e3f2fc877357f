/**
 * Selects the problems of a run. A problem is a finding of a checker that keeps
 * the run from being valid.
 */
import type { Finding } from "../../../testing/checkers/history.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";

/**
 * Returns the findings behind a test's outcome. The finding that no request
 * succeeded comes first, because it may explain the others.
 */
export function listProblems({ findings, outcome }: TestResult): Finding[] {
  const wanted = outcome === "unknown" ? "unknown" : "fail";
  const rank = ({ kind }: Finding) => kind === "none-succeeded" ? 0 : 1;
  const problems = findings.filter((finding) => finding.outcome === wanted);
  return problems.sort((a, b) => rank(a) - rank(b));
}

/**
 * Returns the problem with which a verdict starts. A line that Gyre has rejected
 * comes first, because it may have caused the findings.
 */
export function findFirstProblem(
  result: TestResult,
): Rejection | Finding | undefined {
  return result.rejections[0] ?? listProblems(result)[0] ?? result.hints[0];
}

/** Returns the node whose missing reply is the first problem. */
export function findSilentNode(result: TestResult): string | undefined {
  const [problem] = listProblems(result);
  if (problem === undefined) return undefined;
  const { kind, nodes = [], operations = [] } = problem;
  if (kind === "no-set-up") return nodes[0];
  const unanswered = result.history.filter((entry) => entry.unanswered);
  const request = kind === "no-final-read"
    ? unanswered.find(({ final }) => final)
    : unanswered.find(({ index }) => index === operations[0]);
  return request?.node;
}
