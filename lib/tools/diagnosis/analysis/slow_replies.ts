/**
 * Finds out whether slow replies have cost a run most of its requests. A client
 * waits for each reply, so a slow node gets fewer requests than planned.
 */
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";

/** A reply is slow if it takes at least this long, in ms. */
const SLOW_MS = 100;
/**
 * A busy machine delays the node about as much as Gyre. So a slow reply must
 * also take this many times as long as Gyre's longest delay.
 */
const LAG_FACTOR = 2;
/** Fewer slow replies may come from a runtime that is still warming up. */
const MIN_SLOW_REPLIES = 3;
/**
 * A run has few requests if it has less than this share of the planned ones.
 * Chance alone can't cause that, as no gap is longer than twice the mean.
 */
const FEW_REQUESTS_SHARE = 0.5;

/** The requests of one or more runs, and their slow replies. */
export interface ReplyPace {
  /** The number of requests that a quick node would have got. */
  planned: number;
  /** The number of requests that were sent. */
  sent: number;
  /** The number of requests that got a slow reply. */
  slow: number;
  /** The time that the quickest of the slow replies took, or `Infinity`. */
  atLeastMs: number;
}

/** The pace before the first run. */
export const NO_REQUESTS: ReplyPace = {
  planned: 0,
  sent: 0,
  slow: 0,
  atLeastMs: Infinity,
};

/**
 * Whether the nodes of a run have no reason to delay a reply. In most
 * workloads, a correct node may wait for its peers or for a store.
 */
export function expectsPromptReplies(options: TestOptions): boolean {
  return findWorkload(options.workload)?.create(options).repliesAtOnce ?? false;
}

/** Measures the pace of a run. It counts nothing if the nodes may delay their replies. */
export function measurePace(
  { history, lag }: TestResult,
  options: TestOptions,
): ReplyPace {
  if (!expectsPromptReplies(options)) return NO_REQUESTS;
  const { script, rate, timeLimitMs } = options;
  const slowMs = Math.max(SLOW_MS, LAG_FACTOR * (lag?.longestMs ?? 0));
  const slowTimesMs = history
    .map(({ invokedAt, completedAt }) => Math.round(completedAt - invokedAt))
    .filter((ms) => Number.isFinite(ms) && ms >= slowMs);
  return {
    planned: script?.requests.length ?? Math.round(rate * timeLimitMs / 1000),
    sent: history.length,
    slow: slowTimesMs.length,
    atLeastMs: slowTimesMs.reduce((a, b) => Math.min(a, b), Infinity),
  };
}

/** Returns the pace of two sets of runs together. */
export function joinPaces(a: ReplyPace, b: ReplyPace): ReplyPace {
  return {
    planned: a.planned + b.planned,
    sent: a.sent + b.sent,
    slow: a.slow + b.slow,
    atLeastMs: Math.min(a.atLeastMs, b.atLeastMs),
  };
}

/** Whether every request got a slow reply. A node that is this slow may fail for that reason. */
export function isAlwaysSlow({ sent, slow }: ReplyPace): boolean {
  return slow === sent && slow >= MIN_SLOW_REPLIES;
}

/** Returns the pace if slow replies have left time for only a few requests. */
export function onlyIfSlow(pace: ReplyPace): ReplyPace | undefined {
  const hasFewRequests = pace.sent < FEW_REQUESTS_SHARE * pace.planned;
  return hasFewRequests && pace.slow >= MIN_SLOW_REPLIES ? pace : undefined;
}
