/**
 * Describes the way in which a run fails. After a failure, Gyre repeats the run
 * to find source lines. The symptoms decide which lines it looks for, and
 * whether the repeat has failed in the same way.
 */
import type { FindingKind } from "../../testing/checkers/facts.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import { STORM_PER_REQUEST } from "../../testing/explain/detectors/storm.ts";
import { isNeverAnswered } from "../runner/resend.ts";
import type { TestResult } from "../runner/result.ts";
import { SAMPLES_CHECK } from "../runner/samples/workload_samples.ts";
import {
  findSilentNode,
  listProblems,
  toFailureKey,
} from "./analysis/problems.ts";
import { findLockWaits, findTellingStacks } from "./analysis/stuck.ts";
import type { CheckedLimit, Summary } from "./analysis/summary.ts";
import type { Case } from "./case.ts";

/** The problems in which something has failed to happen. */
const OMISSIONS: readonly (FindingKind | undefined)[] = [
  "missing-values",
  "kept-callback",
  "wrong-sum",
  "stale-read",
  "none-succeeded",
];

type SourceToShow = typeof ALL_RULES[keyof typeof ALL_RULES]["sourceToShow"];

/** The way in which a run fails. It decides which source lines a repeat looks for. */
export interface Symptoms {
  /** Runs that fail in the same way have the same key. */
  key: string;
  /** For a wrong result: the key that the run would have if its messages showed no cause. */
  unexplainedKey?: string;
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
  return hasFailed || summary.stuck ? describeFailure(run, summary) : undefined;
}

/** Returns the symptoms of a run that has failed or got stuck, unless no node is to blame. */
function describeFailure(run: Case, summary: Summary): Symptoms | undefined {
  const { result } = run;
  const { outcome, rejections, looping } = result;
  const sourceToShow = chooseSourceToShow(run);
  const isCutShort = outcome === "unknown" && listProblems(result).length === 0;
  const isFlood = sourceToShow === "frequent" ||
    (isCutShort && run.table.messagesPerRequest >= STORM_PER_REQUEST);
  if (isFlood) return { key: "flood", isFlood, isOmission: true };
  if (rejections.length > 0) return { key: toFailureKey(result) };
  if (isCutShort && looping) return { key: "silence", silent: looping };

  const silent = summary.stuck?.nodes[0] ?? findSilentNode(result);
  // Other causes mean that the node did reply, but in the wrong way.
  if (silent && sourceToShow === "stuck") {
    return describeSilence(silent, result);
  }
  return describeWrongResult(run, { hasSilentNode: Boolean(silent) });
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
  { hasSilentNode }: { hasSilentNode: boolean },
): Symptoms | undefined {
  const { result, problem } = run;
  if (!problem.check || problem.kind === "unchecked") return undefined;
  // A repeat observes only the nodes on the network, not those of the samples.
  if (problem.check === SAMPLES_CHECK) return undefined;

  const keys = createKeys(run);
  const keepsCallback = problem.kind === "kept-callback";
  // The silent node did reply, so nothing is omitted, and nothing is stuck.
  if (hasSilentNode) return { ...keys, isOmission: false, keepsCallback };
  const isOmission = OMISSIONS.includes(problem.kind) &&
    chooseSourceToShow(run) !== "senders";
  return { ...keys, isOmission, keepsCallback, ...findFinalSilence(result) };
}

function describeMissedLimits(missed: readonly CheckedLimit[]): Symptoms {
  return missed.some(({ figure }) => figure === "messagesPerOperation")
    ? { key: "message limit", isFlood: true }
    : { key: "latency limit", isSlow: true };
}

/**
 * Describes a node that stopped answering. If another node is in an endless
 * loop, that node is blamed, because the silent node may only be waiting for
 * it.
 */
function describeSilence(silent: string, result: TestResult): Symptoms {
  const { looping } = result;
  return {
    key: "silence",
    silent: looping ?? silent,
    isOmission: !looping,
    waitsForLock: !looping && findLockWaits(result, silent) !== undefined,
  };
}

/** Returns the keys of a wrong result. */
function createKeys(
  { result, problem, main: cause }: Case,
): Pick<Symptoms, "key" | "unexplainedKey"> {
  const unexplainedKey = `${problem.kind} ${toFailureKey(result)}`;
  if (!cause) return { key: `no-cause ${unexplainedKey}`, unexplainedKey };
  // A cause without a label only collects evidence, and explains nothing.
  const isUnexplained = ALL_RULES[cause.kind].label === undefined;
  const key = isUnexplained
    ? unexplainedKey
    : `${cause.kind} ${unexplainedKey}`;
  return { key, unexplainedKey };
}

/** Finds a node that, in addition to a wrong result, never answered a final request. */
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

/**
 * Whether two runs fail in the same way. Whether the messages prove a cause
 * depends on the example, so a run without a cause also matches a run with one.
 */
export function areAlike(a: Symptoms, b: Symptoms): boolean {
  return a.key === b.key || a.key === b.unexplainedKey ||
    b.key === a.unexplainedKey;
}
