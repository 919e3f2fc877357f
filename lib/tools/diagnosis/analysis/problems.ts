/**
 * Selects the problems of a run. A problem is a finding of a checker that keeps
 * the run from being valid.
 */
import type { Finding } from "../../../testing/checkers/history.ts";
import { summarizeMalformedReply } from "../../../testing/checkers/same_problem.ts";
import type { TestResult } from "../../runner/result.ts";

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
 * Returns a key that identifies the kind of a failure, regardless of the
 * values, nodes and operations involved.
 */
export function toFailureKey(result: TestResult): string {
  const [rejection] = result.rejections;
  const [finding] = listProblems(result);
  // A line that Gyre has rejected comes first, as it may have caused the finding.
  const problem = rejection ?? finding;
  const earlyEnd = finding ? "" : describeEarlyEnd(result);
  const parts = [
    earlyEnd,
    problem?.kind ?? finding?.check, // a user's finding may have no kind
    summarizeMalformedReply(problem ?? {}),
  ];
  return withoutNumbers(JSON.stringify(parts));
}

/** Blanks the numbers and addresses in a text, because they vary between runs. */
export function withoutNumbers(text: string): string {
  return text.replace(NUMBER, "0");
}

/** Returns the text of a node's crash, or else the reason why the test ended early, or else "". */
export function describeEarlyEnd(result: TestResult): string {
  const exit = result.pipeEvents.find(({ e }) => e === "exit");
  return String(exit?.text ?? result.failure ?? "");
}
