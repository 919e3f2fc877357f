/** Computes the message counts and latency statistics of a run. */
import { addToGroup } from "../../util/group_by.ts";
import type { HistoryEntry } from "./history.ts";
import { measurePropagation, roundToMicroseconds } from "./propagation.ts";

/** A summary of latencies. */
export interface LatencySummary {
  /** The number of measurements. */
  count: number;
  /** The median, in ms. */
  medianMs: number;
  /** The 99th percentile, in ms. */
  p99Ms: number;
  /** The maximum, in ms. */
  maxMs: number;
}

/** Numbers of messages sent, by sender and receiver. */
export interface MessageCounts {
  /** All messages, including those of clients. */
  all: number;
  /** Messages between nodes. */
  betweenNodes: number;
  /** Messages between nodes and services. */
  withServices: number;
}

/**
 * The messages and latencies of the operations that started within the
 * simulation's `durationMs`.
 */
export interface SimulationMetrics {
  /** The number of operations. */
  operations: number;
  /**
   * The mean number of messages per operation. `undefined` if there were no
   * operations.
   */
  messagesPerOperation: MessageCounts | undefined;
  /** Latencies of successful operations by kind, and the workload's own measurements. */
  latencies: Record<string, LatencySummary>;
}

/**
 * Whether an operation is part of the regular load, rather than a final request or
 * recovery probe.
 */
function isMeasured({ final, probe }: HistoryEntry): boolean {
  return !final && !probe;
}

/** Returns the latencies of the regular load's successful operations, in ms, by kind. */
export function collectLatencies(
  history: readonly HistoryEntry[],
): Record<string, number[]> {
  const latencies = new Map<string, number[]>();
  for (const entry of history) {
    if (entry.status !== "ok" || !isMeasured(entry)) continue;
    addToGroup(latencies, entry.f, entry.completedAt - entry.invokedAt);
  }
  return Object.fromEntries(latencies);
}

/**
 * Summarizes latencies.
 *
 * @param latencies Latencies in ms, at least one.
 */
export function summarize(latencies: readonly number[]): LatencySummary {
  const sorted = Float64Array.from(latencies).sort();
  return {
    count: sorted.length,
    medianMs: quantile(sorted, 0.5),
    p99Ms: quantile(sorted, 0.99),
    maxMs: quantile(sorted, 1),
  };
}

/**
 * Returns a quantile by the nearest-rank method, rounded to whole microseconds, or
 * `NaN` if there are no latencies.
 */
function quantile(sorted: Float64Array, fraction: number): number {
  const latency = sorted[Math.ceil(fraction * sorted.length) - 1];
  return latency === undefined ? NaN : roundToMicroseconds(latency);
}

/**
 * Returns the metrics of a run.
 *
 * @param messages The total message counts of the regular load.
 * @param latencies The latencies by name, in ms. Names without samples are omitted.
 */
export function computeMetrics(
  history: readonly HistoryEntry[],
  messages: MessageCounts,
  latencies: Readonly<Record<string, readonly number[]>>,
): SimulationMetrics {
  const operations = history.filter(isMeasured).length;
  const messagesPerOperation = operations === 0 ? undefined : {
    all: messages.all / operations,
    betweenNodes: messages.betweenNodes / operations,
    withServices: messages.withServices / operations,
  };
  const summaries: Record<string, LatencySummary> = {};
  for (const [name, samples] of Object.entries(latencies)) {
    if (samples.length > 0) summaries[name] = summarize(samples);
  }
  return { operations, messagesPerOperation, latencies: summaries };
}

/**
 * Returns the time that each element of a set needed to reach every node, in ms.
 * These are Jepsen's "stable latencies". Their precision depends on the number of
 * reads.
 *
 * @param history Operations `add` and `read`.
 */
export function stableLatencies(history: readonly HistoryEntry[]): number[] {
  // Only the regular load's additions are measured, but any read can show their spread.
  return measurePropagation(
    history.filter((entry) => entry.f === "read" || isMeasured(entry)),
  ).latenciesMs;
}
