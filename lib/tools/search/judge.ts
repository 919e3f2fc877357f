/**
 * Judges the short runs of a search. Maelstrom's checks assume a long run: some
 * would fail a correct node in a short run, and others would miss a bug. This
 * module drops the former, and adds checks that make up for the latter.
 */
import { checkFinalErrors } from "../../testing/checkers/final_errors.ts";
import { problem } from "../../testing/checkers/finding.ts";
import {
  type Finding,
  type HistoryEntry,
  requestTypeOf,
} from "../../testing/checkers/history.ts";
import { hasIgnoredNode } from "../diagnosis/analysis/stuck.ts";
import type { TestResult } from "../runner/result.ts";
import { raceText } from "../diagnosis/stacks/data_race.ts";
import { findMixedUpRequests } from "./mixed_up_requests.ts";

/** The demands on a short run, besides the workload's checks. */
export interface Demands {
  /** Whether the checks that are stricter than Maelstrom's count. */
  strict: boolean;
  /** A type of request that must succeed at least once. */
  mustSucceed?: string | undefined;
  /** Whether only data races count. */
  onlyRaces?: boolean;
}

/**
 * Returns the result with only the findings that hold for a run of any length.
 * A run doesn't fail just because there was nothing to check, or no request of
 * some type succeeded. It does fail if a node has a data race, is stuck at the
 * end, keeps refusing a final request, mixes up requests, or prints a line that
 * Maelstrom rejects.
 */
export function judged(result: TestResult, demands: Demands): TestResult {
  if (demands.onlyRaces) return judgeOnlyRaces(result);
  return withoutSecondReplies(judgeAllChecks(result, demands));
}

/**
 * Removes the second replies from an election run that has failed. Many a new
 * leader answers old requests again. Clients ignore that, so it must not stand
 * in the place of the failure.
 */
function withoutSecondReplies(result: TestResult): TestResult {
  if (!result.leadership || result.outcome === "valid") return result;
  const rejections = result.rejections
    .filter(({ kind }) => kind !== "repeated-reply");
  return { ...result, rejections };
}

/**
 * Promise: In a search, a node prints no line that Maelstrom rejects.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
function judgeAllChecks(result: TestResult, demands: Demands): TestResult {
  // A run that has ended early keeps its verdict.
  if (result.failure !== undefined) return { ...result, isShort: true };
  const hasRejectedOutput = hasIgnoredNode(result);
  const allFindings = [
    ...judgedFindings(result, demands),
    ...findMixedUpRequests(result),
  ];
  // A node whose output is rejected only seems to be stuck.
  const findings = hasRejectedOutput
    ? allFindings.filter(({ kind }) => kind !== "no-progress")
    : allFindings;
  const fails = hasRejectedOutput ||
    findings.some(({ outcome }) => outcome === "fail");
  // A race may be harmless, so it counts only if nothing else has failed.
  const races = fails ? [] : findFirstRace(result);
  return {
    ...result,
    isShort: true,
    outcome: fails || races.length > 0 ? "invalid" : "valid",
    findings: [...races, ...findings],
    hints: result.hints.filter((hint) => appliesToShortRun(hint, demands)),
  };
}

/** Judges a run as if it had no problems besides its data races. */
function judgeOnlyRaces(result: TestResult): TestResult {
  const withoutProblems = {
    ...result,
    failure: undefined,
    rejections: [],
    findings: [],
    // `judged` would find stuck nodes and refused requests in the history.
    history: [],
  };
  const { history } = result;
  return { ...judged(withoutProblems, { strict: false }), history };
}

/** Returns the findings of a history that hold for a run of any length. */
export function judgedFindings(
  result: Pick<TestResult, "history" | "findings" | "hints">,
  demands: Demands,
): Finding[] {
  return [
    ...findStuckNode(result.history),
    ...checkFinalErrors(result.history),
    ...result.findings,
    ...demands.strict ? result.hints : [],
  ].filter((finding) => appliesToShortRun(finding, demands));
}

/**
 * Whether a finding counts in a short run. An undecided check doesn't. A type of
 * request without a success counts only if the demands name that type.
 */
function appliesToShortRun(
  { outcome, kind, type }: Finding,
  demands: Demands,
): boolean {
  return kind === "none-succeeded"
    ? type === demands.mustSucceed
    : outcome !== "unknown";
}

/**
 * Whether a judged run fails only because of a data race, which may be
 * harmless.
 */
export function hasOnlyRaces({ findings }: TestResult): boolean {
  // `judged` puts a race first, and adds one only if nothing else has failed.
  return findings[0]?.kind === "data-race";
}

/**
 * Returns the first data race as a finding.
 *
 * Promise: In a search, a race detector reports no data race.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
function findFirstRace({ races = [] }: TestResult): Finding[] {
  return races.slice(0, 1).map((race) => ({
    check: "threads",
    outcome: "fail",
    kind: "data-race",
    nodes: [race.node],
    text: raceText(race),
  }));
}

/**
 * Finds the first final request without a reply. All faults had ended by then.
 *
 * Promise: In a search, a node answers its final read.
 * Source: docs/reference/verdicts.md#the-checks-of-a-search
 */
function findStuckNode(history: readonly HistoryEntry[]): Finding[] {
  const stuck = history.find(({ final, unanswered }) => final && unanswered);
  if (stuck === undefined) return [];
  const { node } = stuck;
  const type = requestTypeOf(stuck);
  // The node's first unanswered request shows where it got stuck.
  const first =
    history.find((entry) => entry.node === node && entry.unanswered) ?? stuck;
  const operations = first === stuck ? [stuck] : [first, stuck];
  const earlier = first === stuck
    ? ""
    : `operation ${first.index}, "${requestTypeOf(first)}", or `;
  const missed = `did not answer ${earlier}its final "${type}"`;
  // A node that has answered late may only be slow.
  const text = first.isAnsweredLate
    ? `${node} ${missed} in time`
    : `${node} is stuck: it ${missed}`;
  return [{
    check: "progress",
    outcome: "fail",
    ...problem("no-progress", operations, text),
  }];
}

/** Whether a run has not passed, for a reason other than a data race. */
export function breaksCheck(result: TestResult): boolean {
  return result.outcome !== "valid" && !hasOnlyRaces(result);
}
