/**
 * Judges whether Gyre's own delays have distorted the figures of a test. On a
 * busy machine, Gyre's timers fire late, so it sends fewer requests and
 * measures longer latencies. This delay is called lag.
 */
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import type { Lag } from "../../runner/lag.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";

/**
 * Delays up to these limits affect the figures no more than random variation
 * does.
 */
export const TOLERATED: Lag = { share: 0.03, longestMs: 60 };
/**
 * The looser limits for a verdict that shows no latencies. Such a verdict needs
 * only roughly the planned number of requests.
 */
const TOLERATED_FOR_COUNTS: Lag = { share: 0.1, longestMs: Infinity };
/**
 * When Gyre lags, the nodes are delayed too, by an unknown amount. A figure
 * must then be this many times its limit to count as a miss.
 */
const CLEAR_MISS = 1.5;

/** A run in which Gyre's timers fired late because it lacked CPU time. */
export interface LateRun extends Lag {
  /** The number of requests before the final ones. */
  sent: number;
  /** The number of requests that the rate asks for. */
  planned: number;
  /** Whether the machine had CPU time to spare before and after the test. */
  wasFree: boolean;
}

interface LagContext extends Pick<LateRun, "wasFree"> {
  /** Whether the verdict shows latencies, which even short delays distort. */
  showsLatencies: boolean;
}

/** Describes Gyre's delays in a run. Returns `undefined` if they were tolerable. */
export function findLateRun(
  { lag, history }: TestResult,
  { rate, timeLimitMs }: TestOptions,
  { wasFree, showsLatencies }: LagContext,
): LateRun | undefined {
  if (lag === undefined) return undefined;
  const { share, longestMs } = lag;
  const tolerated = showsLatencies ? TOLERATED : TOLERATED_FOR_COUNTS;
  if (share <= tolerated.share && longestMs <= tolerated.longestMs) {
    return undefined;
  }
  const sent = history.filter(({ final }) => !final).length;
  const planned = Math.round(rate * timeLimitMs / 1000);
  return { ...lag, sent, planned, wasFree };
}

/**
 * Whether a figure is so far over its limit that Gyre's lag can't explain it.
 * That requires an otherwise idle machine. On such a machine, the nodes' own
 * traffic probably caused the lag, so the lag must not excuse the nodes.
 */
export function isClearMiss(
  figure: keyof Limits,
  value: number,
  limit: number,
  { share, longestMs, wasFree }: LateRun,
): boolean {
  const delayMs = figure === "messagesPerOperation" ? 0 : longestMs;
  // Assume the best for the nodes: take off the longest delay, and then the
  // share of the time that Gyre has lost.
  const valueWithoutLag = (value - delayMs) * (1 - share);
  return wasFree && valueWithoutLag >= CLEAR_MISS * limit;
}
