/**
 * Describes the way in which a run fails. After a failure, Gyre repeats the run
 * to find source lines. The symptoms decide which lines it looks for, and
 * whether the repeat has failed in the same way.
 */
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import { STORM_PER_REQUEST } from "../../testing/causes/detectors/storm.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import { isNeverAnswered } from "../runner/resend.ts";
import type { TestResult } from "../runner/result.ts";
import { SAMPLES_CHECK } from "../runner/samples/workload_samples.ts";
import { findCrash } from "./analysis/node_error.ts";
import { findSilentNode, listProblems } from "./analysis/problems.ts";
import { findLockWaits, findTellingStacks } from "./analysis/stuck.ts";
import type { CheckedLimit, Summary } from "./analysis/summary.ts";
import type { Case } from "./case.ts";
import { type FailureIdentity, identifyFailure } from "./failure_identity.ts";

/** The kind of source lines that explain a cause, such as "senders" or "stuck". */
type SourceToShow = typeof ALL_RULES[keyof typeof ALL_RULES]["sourceToShow"];

/** The way in which a run fails. It decides which source lines a repeat looks for. */
export interface Symptoms {
  /**
   * The failure that a repeat must share. A flood, a silence or a missed limit has
   * a kind of its own, because its first problem varies between runs.
   */
  failure: FailureIdentity;
  /** Whether the nodes sent too many messages. */
  isFlood?: boolean;
  /** Whether something may have failed to happen, such as a retry, or the check that ends a flood. */
  isOmission?: boolean;
  /** Whether a node has failed to remove a callback. */
  keepsCallback?: boolean;
  /** The node that has stopped answering. */
  silent?: string;
  /** Whether a thread of that node waits for a lock. */
  waitsForLock?: boolean;
  /** Whether a value has spread too slowly. */
  isSlow?: boolean;
}

/**
 * Returns the symptoms of a run, or `undefined` if it shows no mistake of a
 * node.
 */
export function findSymptoms(
  run: Case,
  summary: Summary,
): Symptoms | undefined {
  const missed = summary.limits.filter(({ met, doubtful }) =>
    !met && !doubtful
  );
  if (missed.length > 0) return describeMissedLimits(missed);
  const hasFailed = !summary.passed && !summary.undecided;
  // Maelstrom may accept a run in which a node's messages ran into each other.
  const hasSharedLine = run.result.rejections[0]?.sharedLine !== undefined;
  return hasFailed || summary.stuck || hasSharedLine
    ? describeFailure(run, summary)
    : undefined;
}

/** Returns the symptoms of a run that has failed or got stuck, unless no node is to blame. */
function describeFailure(run: Case, summary: Summary): Symptoms | undefined {
  const { result } = run;
  const { outcome, rejections, looping } = result;
  if (findCrash(result)) return { failure: identifyFailure(result) };
  const deadlocked = result.stacks?.find(({ isDeadlocked }) => isDeadlocked);
  if (deadlocked) return describeSilence(deadlocked.node, result);
  const sourceToShow = chooseSourceToShow(run);
  // The run ended before its checks could find or rule out a problem.
  const isCutShort = outcome === "unknown" && listProblems(result).length === 0;
  const hasManyMessages = run.table.messagesPerRequest >= STORM_PER_REQUEST;
  const isFlood = sourceToShow === "frequent" ||
    (isCutShort && hasManyMessages);
  if (isFlood) return { failure: { kind: "flood" }, isFlood, isOmission: true };
  if (rejections.length > 0) return { failure: identifyFailure(result) };
  if (isCutShort && looping) {
    return { failure: { kind: "silence" }, silent: looping };
  }

  const silent = summary.stuck?.nodes[0] ?? findSilentNode(result);
  if (silent && sourceToShow === "stuck") {
    return describeSilence(silent, result);
  }
  // With any other cause, a node only seems silent: it replied in the wrong way.
  return describeWrongResult(run, { hasUnusableReply: Boolean(silent) });
}

/** Returns the kind of source lines that the main cause asks for. Without a cause, they are those of a stuck node. */
function chooseSourceToShow({ main: cause }: Case): SourceToShow {
  return cause ? ALL_RULES[cause.kind].sourceToShow : "stuck";
}

/**
 * Returns the symptoms of a run whose first problem is a wrong result, unless a
 * repeat can't show its lines.
 */
function describeWrongResult(
  run: Case,
  { hasUnusableReply }: { hasUnusableReply: boolean },
): Symptoms | undefined {
  const { result, problem } = run;
  if (!problem.check || problem.kind === "unchecked") return undefined;
  // A repeat observes only the nodes on the network, not those of the samples.
  if (problem.check === SAMPLES_CHECK) return undefined;

  const failure = identifyFailure(result, findExplainingCause(run));
  const keepsCallback = problem.kind === "kept-callback";
  // The node did reply, so nothing is omitted, and nothing is stuck.
  if (hasUnusableReply) return { failure, isOmission: false, keepsCallback };
  // If the cause blames messages that were sent, their senders are the evidence.
  const blamesSenders = chooseSourceToShow(run) === "senders";
  const isOmission = !blamesSenders &&
    traitsOf(problem).isOmission === true;
  return { failure, isOmission, keepsCallback, ...findFinalSilence(result) };
}

function describeMissedLimits(missed: readonly CheckedLimit[]): Symptoms {
  return missed.some(({ figure }) => figure === "messagesPerOperation")
    ? { failure: { kind: "message limit" }, isFlood: true }
    : { failure: { kind: "latency limit" }, isSlow: true };
}

/**
 * Describes a node that stopped answering. If another node is in an endless
 * loop, that node is blamed, because the silent node may only be waiting for
 * it.
 */
function describeSilence(silent: string, result: TestResult): Symptoms {
  const { looping } = result;
  return {
    failure: { kind: "silence" },
    silent: looping ?? silent,
    isOmission: !looping,
    waitsForLock: !looping && findLockWaits(result, silent) !== undefined,
  };
}

/** Returns the kind of the main cause. A cause without a label only collects evidence, and explains nothing. */
function findExplainingCause({ main: cause }: Case): string | undefined {
  return cause && ALL_RULES[cause.kind].label ? cause.kind : undefined;
}

/**
 * Finds a node that, in addition to a wrong result, never answered a final
 * request. If the stacks show a node that waits for a lock, that node is blamed
 * instead.
 */
function findFinalSilence(
  result: TestResult,
): Pick<Symptoms, "silent" | "waitsForLock"> | undefined {
  const request = result.history.find((entry) =>
    entry.final && isNeverAnswered(entry)
  );
  if (request === undefined) return undefined;
  const locked = findLockWaits(result, findTellingStacks(result)?.node);
  return {
    silent: (locked ?? request).node,
    waitsForLock: locked !== undefined,
  };
}
