/**
 * Decides whether two runs fail in the same way. A failure's identity has the facts
 * that say what is wrong, and none that say where or when. The README beside this
 * file says which part of Gyre compares at which level.
 */
import { requestTypeOf } from "../../testing/checkers/history.ts";
import {
  identifyProblem,
  isSameProblem,
  type ProblemIdentity,
} from "../../testing/checkers/same_problem.ts";
import type { TestResult } from "../runner/result.ts";
import { findCrash, findExit, findNamedError } from "./analysis/node_error.ts";
import { findFirstProblem, listProblems } from "./analysis/problems.ts";
import { hasIgnoredNode } from "./analysis/stuck.ts";

/** Matches a decimal number, or an address such as "0xc000012345". */
const NUMBER = /0x[\da-f]+|\d+/g;
const CRASH = "crash";

/** The identity of a failure. It is plain data, which survives as JSON. */
export interface FailureIdentity {
  /** The kind of the crash, the problem or the early end with which the verdict starts. */
  kind: string;
  /** The kind of the cause, if the caller knows one. */
  cause?: string | undefined;
  /** The outcome, and the first check that has failed. */
  check?: string;
  /** The error that the verdict names, or else the reason for an early end. */
  error?: { text: string; place: string | undefined };
  /** The first line of output that Gyre has rejected. */
  rejection?: ProblemIdentity | undefined;
  /** The first problem of a check, unless it is only an effect of that line. */
  problem?: ProblemIdentity | undefined;
  /** The error codes of a type of request that never succeeded. `null` stands for no reply. */
  refusals?: readonly (number | null)[];
}

/** The levels of a comparison, from the loosest. Each includes the levels before it. */
export const LEVELS = ["cause", "kind", "check", "evidence"] as const;

/** The strictness with which two failures are compared. */
export type Level = typeof LEVELS[number];

type Comparison = (
  original: FailureIdentity,
  other: FailureIdentity,
) => boolean;

/** The condition that each level adds. */
const CONDITIONS: Record<Level, Comparison> = {
  // Whether the messages prove a cause varies between runs, so one may lack it.
  cause: (a, b) => a.cause && b.cause ? a.cause === b.cause : hasSameKind(a, b),
  kind: hasSameKind,
  check: (a, b) => a.check === b.check,
  evidence: keepsEvidence,
};

/** Whether a run fails in the same way as the original. It doesn't compare their causes. */
export function failsInSameWay(
  original: TestResult,
  other: TestResult,
  level: Level,
): boolean {
  return isSameFailure(
    identifyFailure(original),
    identifyFailure(other),
    level,
  );
}

/** Compares two failures. Their order matters only at the level "evidence". */
export function isSameFailure(
  original: FailureIdentity,
  other: FailureIdentity,
  level: Level,
): boolean {
  return LEVELS.slice(0, LEVELS.indexOf(level) + 1)
    .every((included) => CONDITIONS[included](original, other));
}

function hasSameKind(a: FailureIdentity, b: FailureIdentity): boolean {
  if (a.kind !== b.kind) return false;
  if (a.kind !== CRASH) return true;
  // A crash's text may have a run's data, and an observer may hide its line.
  const place = a.error?.place;
  return a.error?.text === b.error?.text ||
    (place !== undefined && place === b.error?.place);
}

/** Whether a failure has all evidence of the original. It may have more. */
function keepsEvidence(
  original: FailureIdentity,
  other: FailureIdentity,
): boolean {
  const { rejection, problem, refusals = [] } = original;
  const keepsRejection = rejection
    ? isSameProblem(rejection, other.rejection)
    : other.rejection === undefined;
  // A source line is steadier than a text.
  const errorOf = ({ error }: FailureIdentity) => error?.place ?? error?.text;
  return keepsRejection &&
    isSameProblem(problem, other.problem) &&
    errorOf(original) === errorOf(other) &&
    refusals.every((code) => other.refusals?.includes(code));
}

/**
 * Returns the identity of a run's failure.
 *
 * @param cause The kind of its cause. Finding that takes much longer than the rest.
 */
export function identifyFailure(
  result: TestResult,
  cause?: string,
): FailureIdentity {
  // Maelstrom ignores a node after an invalid line, so its checks show only effects.
  const [problem] = hasIgnoredNode(result) ? [] : listProblems(result);
  return {
    kind: identifyKind(result),
    cause,
    check: `${result.outcome} ${identifyCheck(result)}`,
    error: identifyError(result),
    rejection: identifyProblem(result.rejections[0]),
    problem: identifyProblem(problem),
    refusals: problem?.kind === "none-succeeded"
      ? listRefusals(result, problem.type)
      : [],
  };
}

function identifyKind(result: TestResult): string {
  if (findCrash(result)) return CRASH;
  const problem = identifyProblem(findFirstProblem(result));
  if (problem === undefined) return withoutNumbers(describeEarlyEnd(result));
  // A user's finding may have no kind.
  return `${problem.kind ?? problem.check} ${problem.defect}`;
}

function identifyCheck({ findings, rejections, history }: TestResult): string {
  const invalid = rejections.find(({ kind }) => kind === "invalid-output");
  // A reply to a client that has given up is well-formed, but too late.
  if (invalid) return invalid.goneClient ? "overdue-reply" : "invalid-output";
  const failed = findings.find(({ outcome }) => outcome === "fail");
  if (failed) return `${failed.check}/${failed.kind}`;
  return history.length === 0 ? "during set-up" : "after set-up";
}

function identifyError(result: TestResult): Required<FailureIdentity>["error"] {
  const error = findNamedError(result);
  const [frame] = error?.stack ?? [];
  const text = withoutNumbers(error?.text ?? describeEarlyEnd(result));
  return {
    // With an observer, Node.js adds a column to the place in some texts.
    text: text.replaceAll(":0", ""),
    place: frame && `${frame.file}:${frame.line}`,
  };
}

/**
 * Lists the ways in which a type of request has failed. Any part of a run without a
 * success has none either, so shrinking might otherwise keep only a follower's
 * proper refusal.
 */
function listRefusals(
  { history }: TestResult,
  type: string | undefined,
): (number | null)[] {
  const requests = history.filter((entry) => requestTypeOf(entry) === type);
  return [...new Set(requests.map(({ code }) => code ?? null))];
}

/** Returns the text of a node's exit, or else the reason why the test ended early, or else "". */
function describeEarlyEnd(result: TestResult): string {
  return findExit(result)?.text ?? result.failure ?? "";
}

/** Blanks the numbers and addresses in a text, because they vary between runs. */
function withoutNumbers(text: string): string {
  return text.replace(NUMBER, "0");
}
