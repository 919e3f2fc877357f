/**
 * Turns the raw result of a test into its {@linkcode Summary}. It computes the
 * figures, compares them with the limits of the challenge, and decides whether
 * the test has passed.
 */
import {
  CHALLENGES,
  type Limits,
  officialValue,
  RECOVERY_SECONDS,
} from "../../../testing/maelstrom/challenges.ts";
import { findGap } from "../../../testing/maelstrom/gaps.ts";
import type { Workload } from "../../../testing/maelstrom/workload.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { classifySplit } from "../../runner/splits.ts";
import { countErrorReplies } from "./error_replies.ts";
import { computeFigures, type Figures, lacksLastRead } from "./figures.ts";
import { findLateRun, isClearMiss, type LateRun } from "./lag.ts";
import { countReplies, onlyMissing } from "./missing_replies.ts";
import { measurePace, onlyIfSlow } from "./slow_replies.ts";
import { findStuckNodes } from "./stuck.ts";
import {
  type CheckedLimit,
  type ChosenChallenge,
  limitedFigures,
  type Summary,
} from "./summary.ts";
import { analyseTraffic } from "./traffic_figures.ts";

/**
 * The settings that affect how a test is graded and reported, but not how it
 * runs.
 */
export interface Grading {
  /** The command line, for a shell. */
  command: string;
  /**
   * The seed that repeats the run, if it differs from the seed in the test's
   * options.
   */
  seed?: number;
  challenge: ChosenChallenge | undefined;
  /** Whether hints and weakened options fail the test. */
  strict: boolean;
  /** Whether the machine had CPU time to spare before and after the test. */
  wasFree?: boolean;
  /** Whether a missed limit counts even if Gyre's lag may explain it. */
  ignoresLag?: boolean;
}

/** The largest number of rejected outputs in a summary. */
const MAX_REJECTED = 20;

/** The figures that a challenge limits, in the order in which they are reported. */
const LIMITED_FIGURES: readonly (keyof Limits)[] = [
  "messagesPerOperation",
  "medianLatencyMs",
  "maximumLatencyMs",
];

const NO_LIMITS: Pick<Summary, "limits" | "inflated"> = { limits: [] };

/** The facts for a summary that a run's result doesn't have. */
interface Circumstances {
  /** The duration of the whole test, in real time. */
  durationMs: number;
  /** Whether a hint shows a mistake. */
  hasMistake: boolean;
}

/**
 * Grades a test. The summary has no `hints` and no `reservations` yet: the
 * caller adds those.
 *
 * Promise: With `--strict`, no node is stuck, no hint shows a mistake, and no
 * option makes the challenge easier.
 * Source: docs/reference/verdicts.md#--strict
 */
export function summarizeTest(
  result: TestResult,
  options: TestOptions,
  grading: Grading,
  { durationMs, hasMistake }: Circumstances,
): Summary {
  const { workload, nodeIds } = options;
  const { command, seed = options.seed, challenge, strict } = grading;
  const testWorkload = findWorkload(workload)?.create(options);
  const hasStableLatencies = testWorkload?.hasStableLatencies ?? false;
  const figures = computeFigures(result, { hasStableLatencies });
  const isValid = result.outcome === "valid";

  const late = findRelevantLag(result, options, grading, {
    hasStableLatencies,
  });
  // A short run has too few requests for meaningful figures.
  const { limits, inflated } = isValid && !result.isShort
    ? judgeLimits(figures, challenge, options, {
      late,
      lacksReads: lacksLastRead(result.history),
    })
    : NO_LIMITS;

  const stuck = findStuckNodes(result);
  const isWeakened = challenge?.weakened !== undefined;
  const failsStrictly = strict &&
    (hasMistake || stuck !== undefined || isWeakened);
  const grade = isValid && !failsStrictly ? gradeLimits(limits) : "failed";
  return {
    command,
    seed,
    date: options.pace ? options.date : undefined,
    workload,
    challenge,
    nodeCount: nodeIds.length,
    strict,
    verdict: result.outcome,
    passed: grade === "passed",
    failure: result.failure,
    stoppedEarly: result.stoppedEarly,
    findings: result.findings,
    threadSwitch: result.threadSwitch,
    rejectedOutput: result.rejections.slice(0, MAX_REJECTED),
    hints: [],
    ...(isValid ? findWeaknesses(result, options, testWorkload) : {}),
    stuck,
    figures,
    traffic: analyseTraffic(result, nodeIds),
    limits,
    inflated,
    late,
    undecided: grade === "undecided" ? true : undefined,
    durationMs: Math.round(durationMs),
    virtualMs: options.pace ? Math.round(result.elapsedMs) : undefined,
  };
}

/**
 * Finds out whether Gyre fell behind its schedule. That doesn't matter in a run
 * with too few requests for meaningful figures.
 */
function findRelevantLag(
  result: TestResult,
  options: TestOptions,
  { wasFree = false, ignoresLag = false }: Grading,
  { hasStableLatencies }: { hasStableLatencies: boolean },
): LateRun | undefined {
  if (ignoresLag || result.isShort || result.stoppedEarly) return undefined;
  const showsLatencies = result.outcome === "valid" && hasStableLatencies;
  return findLateRun(result, options, { wasFree, showsLatencies });
}

/** Grades a test by its limits. It is undecided if every miss is doubtful. */
function gradeLimits(
  limits: readonly CheckedLimit[],
): "passed" | "failed" | "undecided" {
  const missed = limits.filter(({ met }) => !met);
  if (missed.length === 0) return "passed";
  return missed.every(({ doubtful }) => doubtful) ? "undecided" : "failed";
}

/** Finds the facts that make a valid run prove less than it should. */
function findWeaknesses(
  result: TestResult,
  options: TestOptions,
  workload: Workload | undefined,
): Pick<
  Summary,
  "gap" | "errorReplies" | "missingReplies" | "slowReplies" | "lacksSplit"
> {
  const isUnsplit = classifySplit(result, options) === "unsplit";
  return {
    gap: workload
      ? findGap(workload, result.history, options.nodeIds)
      : undefined,
    errorReplies: countErrorReplies(result),
    missingReplies: onlyMissing(countReplies(result)),
    slowReplies: onlyIfSlow(measurePace(result, options)),
    lacksSplit: isUnsplit ? true : undefined,
  };
}

/**
 * Compares the figures with a challenge's limits. A miss that the test's
 * options explain is returned as `inflated`, and doesn't count.
 *
 * Promise: In 3d and 3e, the messages and the latencies stay below the limits.
 * Source: docs/solutions/gyre-test.md#meeting-the-limits-of-3d-and-3e
 */
function judgeLimits(
  figures: Figures,
  challenge: ChosenChallenge | undefined,
  options: TestOptions,
  doubts: Doubts,
): Pick<Summary, "limits" | "inflated"> {
  const official = findApplicableLimits(challenge, options);
  if (!challenge || !official) return NO_LIMITS;
  const all = checkLimits(figures, official, doubts);
  const inflated = inflatesMessages(options, challenge)
    ? all.find(({ figure, met }) => figure === "messagesPerOperation" && !met)
    : undefined;
  return { limits: all.filter((limit) => limit !== inflated), inflated };
}

/** Returns the limits of a challenge, unless the test has faults. */
export function findApplicableLimits(
  challenge: ChosenChallenge | undefined,
  { nemesis }: Pick<TestOptions, "nemesis">,
): Limits | undefined {
  return challenge && nemesis.length === 0
    ? CHALLENGES.get(challenge.id)?.limits
    : undefined;
}

/**
 * Whether the options raise the number of messages per operation. The nodes'
 * timers keep sending between requests and during the recovery, so a shorter or
 * slower test, or a longer recovery, raises that figure.
 */
function inflatesMessages(
  { timeLimitMs, rate, recoveryMs }: TestOptions,
  challenge: ChosenChallenge,
): boolean {
  return timeLimitMs < officialValue(challenge.id, "time-limit") * 1000 ||
    rate < officialValue(challenge.id, "rate") ||
    recoveryMs > RECOVERY_SECONDS * 1000;
}

/** The reasons for which Gyre, rather than a node, may cause a missed limit. */
interface Doubts {
  late: LateRun | undefined;
  /** Whether the test was too long to keep its last read, which the latencies need. */
  lacksReads: boolean;
}

/** Checks each limit. A narrow miss is doubtful if Gyre lagged, and so is a figure that Gyre couldn't measure. */
function checkLimits(
  figures: Figures,
  limits: Limits,
  { late, lacksReads }: Doubts,
): CheckedLimit[] {
  const values = limitedFigures(figures);
  return LIMITED_FIGURES.map((figure): CheckedLimit => {
    const value = values[figure];
    const limit = limits[figure];
    const met = value !== undefined && value < limit;
    const checked = { figure, value, limit, met };
    if (value === undefined && lacksReads) {
      return { ...checked, doubtful: true };
    }
    if (met || !late) return checked;
    const isClear = value !== undefined &&
      isClearMiss(figure, value, limit, late);
    return isClear ? checked : { ...checked, doubtful: true };
  });
}
