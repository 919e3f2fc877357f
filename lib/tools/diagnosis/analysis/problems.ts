/**
 * Selects the problems of a run. A problem is a finding of a checker that keeps
 * the run from being valid.
 */
import type { Finding } from "../../../testing/checkers/history.ts";
import type { LoggedError } from "../../runner/log_errors.ts";
import type { TestResult } from "../../runner/result.ts";
import { findExit } from "./node_error.ts";

/** Matches a decimal number, or an address such as "0xc000012345". */
const NUMBER = /0x[\da-f]+|\d+/g;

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

/**
 * Returns an error that a node caught and logged, if the run's first problem is
 * a missing reply. An error from the node that the problem names is preferred.
 */
export function findLoggedError(
  result: TestResult,
): LoggedError & { node: string } | undefined {
  const [problem] = listProblems(result);
  // A final read may be missing although no request in the history timed out.
  const lacksReply = problem?.kind === "no-final-read" ||
    findSilentNode(result) !== undefined;
  // An uncaught error explains a missing reply better.
  if (result.threadError || !lacksReply) return undefined;
  const errors = Object.entries(result.warnings).map(([node, error]) => ({
    ...error,
    node,
  }));
  const namedNode = problem?.nodes?.[0];
  return errors.find(({ node }) => node === namedNode) ?? errors[0];
}

/**
 * Returns a key that identifies the kind of a failure, regardless of the
 * values, nodes and operations involved.
 */
export function toFailureKey(result: TestResult): string {
  const [rejection] = result.rejections;
  const [finding] = listProblems(result);
  // A line that Gyre has rejected comes first, as it may have caused the finding.
  const problem = rejection ?? finding;
  const earlyEnd = finding ? "" : describeEarlyEnd(result);
  const parts = [earlyEnd, problem?.kind, summarizeMalformedReply(problem)];
  // Numbers and addresses vary between runs, so no part of the key keeps them.
  return JSON.stringify(parts).replace(NUMBER, "0");
}

/** Returns the text of a node's crash, or else the reason why the test ended early, or else "". */
function describeEarlyEnd(result: TestResult): string {
  const exit = findExit(result);
  if (exit) return exit.text;
  return result.failure ?? "";
}

/** The fields that a finding and a rejected line have in common. */
interface ProblemFacts extends Pick<Finding, "type" | "keys" | "values"> {
  kind?: string | undefined;
}

/**
 * Returns the facts that tell malformed replies apart, or none for another problem. Two
 * replies show the same bug if they lack the same fields, and their other values have
 * the same types.
 */
function summarizeMalformedReply(
  problem: ProblemFacts | undefined,
): unknown[] {
  if (problem?.kind !== "malformed-reply") return [];
  const { type, keys, values = [] } = problem;
  const valueTypes = values.map((value) =>
    value === null ? null : typeof value
  );
  return [type, keys, valueTypes];
}
