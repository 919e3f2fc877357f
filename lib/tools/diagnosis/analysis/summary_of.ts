/** Grades a run. */
import {
  type CheckedLimit,
  type ChosenChallenge,
  limitedFigures,
  type Summary,
} from "./summary.ts";
import type { TestResult } from "../../runner/result.ts";
import type { TestOptions } from "../../runner/options.ts";
import { WORKLOADS } from "../../../testing/maelstrom/workloads.ts";
import { type Figures, figuresOf } from "./figures.ts";
import { isClearMiss, type LateRun, lateRunOf } from "./lag.ts";
import { stuckOf } from "./stuck.ts";
import { findGap } from "../../../testing/maelstrom/gaps.ts";
import { errorRepliesOf } from "./error_replies.ts";
import { onlyMissing, replyCountsOf } from "./missing_replies.ts";
import { splitOf } from "../../runner/splits.ts";
import { trafficOf } from "./traffic_figures.ts";
import {
  CHALLENGES,
  type Limits,
  officialValue,
  RECOVERY_SECONDS,
} from "../../../testing/maelstrom/challenges.ts";

/**
 * The settings that affect how a test is graded and reported, but not how it
 * runs.
 */
export interface Grading {
  /** The command line, for a shell. */
  command: string;
  /** The seed that repeats the run, if it is not that of the options. */
  seed?: number;
  challenge: ChosenChallenge | undefined;
  /** Whether hints fail the test. */
  strict: boolean;
  /** Whether the machine had CPU time to spare before and after the test. */
  wasFree?: boolean;
}

const MAX_REJECTED = 20;

/**
 * Grades a test. The diagnosis adds the hints in words, and the reservations.
 *
 * @param hasMistake Whether a hint shows a mistake.
 */
export function summaryOf(
  result: TestResult,
  options: TestOptions,
  grading: Grading,
  durationMs: number,
  hasMistake: boolean,
): Summary {
  const { workload } = options;
  const { command, seed = options.seed, challenge, strict } = grading;
  const tested = WORKLOADS[workload]?.create(options);
  const isSet = tested?.hasStableLatencies ?? false;
  const figures = figuresOf(result, isSet);
  const isValid = result.outcome === "valid";
  // A short run has too few requests for meaningful figures, so neither limits
  // nor lag matter.
  const checked = isValid && !result.isShort && limitsOf(challenge, options);
  const late = result.isShort || result.stoppedEarly
    ? undefined
    : lateRunOf(result, options, !!grading.wasFree, isValid && isSet);
  const compared = checked ? checkLimits(figures, checked, late) : [];
  const inflated = compared.find(({ figure, met }) =>
    figure === "messagesPerOperation" && !met &&
    inflatesMessages(options, challenge)
  );
  const limits = compared.filter((limit) => limit !== inflated);
  const missed = limits.filter(({ met }) => !met);
  const stuck = stuckOf(result);
  const passesChecks = isValid && !(strict && (hasMistake || stuck));
  return {
    command,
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
      ? findGap(tested, result.history, options.nodeIds)
      : undefined,
    errorReplies: isValid ? errorRepliesOf(result) : undefined,
    missingReplies: isValid ? onlyMissing(replyCountsOf(result)) : undefined,
    lacksSplit: isValid && splitOf(result, options) === "unsplit" || undefined,
    stuck,
    figures,
    traffic: trafficOf(result, options.nodeIds, isSet),
    limits,
    inflated,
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

/** The nodes' timers keep sending between requests and during the recovery, so fewer requests mean more messages for each. */
function inflatesMessages(
  { timeLimitMs, rate, recoveryMs }: TestOptions,
  challenge: ChosenChallenge | undefined,
): boolean {
  if (challenge === undefined) return false;
  return timeLimitMs < officialValue(challenge.id, "time-limit") * 1000 ||
    rate < officialValue(challenge.id, "rate") ||
    recoveryMs > RECOVERY_SECONDS * 1000;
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
