/** The result of a test as plain data: the contents of `results.json`. */
import type { Finding } from "../../../testing/checkers/history.ts";
import {
  CHALLENGES,
  type Limits,
} from "../../../testing/maelstrom/challenges.ts";
import { type Gap, gapOf } from "../../../testing/maelstrom/gaps.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import type { Rejection } from "../../runner/network.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { quoted } from "../../../util/shell.ts";
import { type ErrorReplies, errorRepliesOf } from "./error_replies.ts";
import { type Figures, figuresOf, limitedFigures } from "./figures.ts";
import { isClearMiss, type LateRun, lateRunOf } from "./lag.ts";
import { type Stuck, stuckOf } from "./stuck.ts";
import { type TrafficFigures, trafficOf } from "./traffic_figures.ts";

/** The challenge that a command line names. */
export interface ChosenChallenge {
  /** Its number, such as "3d". */
  id: string;
  /** The flags that make the test differ from the official one. */
  changed: readonly string[];
}

/**
 * The settings that affect how a test is graded and reported, but not how it
 * runs.
 */
export interface Grading {
  /** The arguments of `gyre test`. */
  args: readonly string[];
  challenge: ChosenChallenge | undefined;
  /** Whether hints fail the test. */
  strict: boolean;
  /** Whether the machine had CPU time to spare before and after the test. */
  wasFree?: boolean;
}

/** A figure, compared with the limit of a challenge. */
export interface CheckedLimit {
  figure: keyof Limits;
  /** Undefined if the figure could not be measured. */
  value: number | undefined;
  limit: number;
  met: boolean;
  /** It is set if the limit was missed, but Gyre's own delays may be the reason. */
  doubtful?: true;
}

/** The result of a test. */
export interface Summary {
  /** The command line, for a shell. */
  command: string;
  seed: number;
  /** The date on which the virtual clock started; undefined in real time. */
  date: string | undefined;
  workload: string;
  challenge: ChosenChallenge | undefined;
  /** Runs stored by earlier versions lack it. */
  nodeCount?: number;
  strict: boolean;
  /** Maelstrom's verdict, which ignores limits and hints. */
  verdict: TestResult["outcome"];
  /** Whether the run is valid, meets all limits, and, if it is strict, has no stuck node and no hint that shows a mistake. */
  passed: boolean;
  /** The reason why the test ended early. */
  failure: string | undefined;
  /** Whether the test left out requests, because its failure was certain. */
  stoppedEarly?: true | undefined;
  findings: readonly Finding[];
  /** The thread switch that triggers the failure, if `gyre sim` found one. */
  threadSwitch?: TestResult["threadSwitch"];
  /** The first outputs of nodes that Maelstrom doesn't accept. */
  rejectedOutput: readonly Rejection[];
  /** The problems of a valid run that Maelstrom overlooks. */
  hints: readonly string[];
  /** The reason why a valid run proves less than it should. */
  gap?: Gap | undefined;
  /** The errors that clients got in a valid run. */
  errorReplies?: readonly ErrorReplies[] | undefined;
  /** The nodes that have stopped answering. */
  stuck?: Stuck | undefined;
  figures: Figures;
  /**
   * A breakdown of the messages, which explains the figures. Runs stored by
   * earlier versions lack it.
   */
  traffic?: TrafficFigures;
  limits: readonly CheckedLimit[];
  /** Gyre's own delays, if they were long enough to change the figures. */
  late?: LateRun | undefined;
  /**
   * Set if the run would have passed except for missed limits that are all
   * `doubtful`.
   */
  undecided?: true | undefined;
  /** The duration of the whole test. */
  durationMs: number;
  /** The test's duration on the virtual clock; undefined in real time. */
  virtualMs: number | undefined;
}

const MAX_REJECTED = 20;

/**
 * Grades a test. The diagnosis adds the hints in words.
 *
 * @param hasMistake Whether a hint shows a mistake.
 */
export function summaryOf(
  result: TestResult,
  options: TestOptions,
  { args, challenge, strict, wasFree = false }: Grading,
  durationMs: number,
  hasMistake: boolean,
): Summary {
  const { workload, seed } = options;
  const tested = WORKLOADS[workload]?.create(options);
  const isSet = tested?.hasStableLatencies ?? false;
  const figures = figuresOf(result, isSet);
  const isValid = result.outcome === "valid";
  const official = limitsOf(challenge, options);
  const checked = isValid ? official : undefined;
  // A short run has too few requests for meaningful figures, so lag doesn't
  // matter.
  const late = result.isShort || result.stoppedEarly
    ? undefined
    : lateRunOf(result, options, wasFree, isValid && isSet);
  const limits = checked ? checkLimits(figures, checked, late) : [];
  const missed = limits.filter(({ met }) => !met);
  const stuck = stuckOf(result);
  const passesChecks = isValid && !(strict && (hasMistake || stuck));
  return {
    command: ["gyre", "test", ...args].map(quoted).join(" "),
    seed,
    date: options.pace && options.date,
    workload,
    challenge,
    nodeCount: options.nodeIds.length,
    strict,
    verdict: result.outcome,
    passed: passesChecks && missed.length === 0,
    failure: result.failure,
    stoppedEarly: result.stoppedEarly,
    findings: result.findings,
    threadSwitch: result.threadSwitch,
    rejectedOutput: result.rejections.slice(0, MAX_REJECTED),
    hints: [],
    gap: isValid && tested
      ? gapOf(tested, result.history, options.nodeIds)
      : undefined,
    errorReplies: isValid ? errorRepliesOf(result) : undefined,
    stuck,
    figures,
    traffic: trafficOf(result, options.nodeIds, isSet),
    limits,
    late,
    undecided: passesChecks && missed.length > 0 &&
        missed.every(({ doubtful }) => doubtful) || undefined,
    durationMs: Math.round(durationMs),
    virtualMs: options.pace && Math.round(result.elapsedMs),
  };
}

/** Returns the limits of a challenge, unless a test has faults. */
export function limitsOf(
  challenge: ChosenChallenge | undefined,
  { nemesis }: Pick<TestOptions, "nemesis">,
): Limits | undefined {
  return challenge && nemesis.length === 0
    ? CHALLENGES.get(challenge.id)!.limits
    : undefined;
}

function checkLimits(
  figures: Figures,
  limits: Limits,
  late: LateRun | undefined,
): CheckedLimit[] {
  const values = limitedFigures(figures);
  return (Object.keys(limits) as (keyof Limits)[]).map((figure) => {
    const [value, limit] = [values[figure], limits[figure]];
    const met = value !== undefined && value < limit;
    const doubtful = !met && late &&
      !isClearMiss(figure, value ?? 0, limit, late);
    return { figure, value, limit, met, ...doubtful && { doubtful } };
  });
}

/** Returns the outcome whose colour a verdict gets. A pass with a stuck node is a warning. */
export function shadeOf(summary: Summary): TestResult["outcome"] {
  return summary.passed && summary.stuck ? "unknown" : gradeOf(summary);
}

/** Returns the outcome that the exit code shows. A missed limit or a strict hint counts as invalid. */
export function gradeOf(
  { verdict, passed, undecided }: Summary,
): TestResult["outcome"] {
  if (verdict !== "valid" || passed) return verdict;
  return undecided ? "unknown" : "invalid";
}
