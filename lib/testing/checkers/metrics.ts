/** Messages and latencies of a run. */
import type { HistoryEntry } from "./history.ts";
import { propagationOf } from "./propagation.ts";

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

/** The messages and latencies of the operations that started before `durationMs`. */
export interface SimulationMetrics {
  /** The number of operations. */
  operations: number;
  /** The mean number of messages per operation. Absent without operations. */
  messagesPerOperation: MessageCounts | undefined;
  /** Latencies of successful operations by kind, and the workload's own measurements. */
  latencies: Record<string, LatencySummary>;
}

/** Whether an operation belongs to the regular load. */
function isMeasured({ final, probe }: HistoryEntry): boolean {
  return !final && !probe;
}

/** Returns the latencies of successful operations, in ms, by kind. */
export function latenciesOf(
  history: readonly HistoryEntry[],
): Record<string, number[]> {
  const latencies: Record<string, number[]> = {};
  for (const entry of history) {
    if (entry.status !== "ok" || !isMeasured(entry)) continue;
    (latencies[entry.f] ??= []).push(entry.completedAt - entry.invokedAt);
  }
  return latencies;
}

/**
 * Summarizes latencies.
 *
 * @param latencies Latencies in ms, at least one.
 */
export function summarize(latencies: readonly number[]): LatencySummary {
  const sorted = Float64Array.from(latencies).sort();
  // Simulated time has whole µs. Smaller parts are rounding errors.
  const at = (part: number) =>
    Math.round(sorted[Math.ceil(part * sorted.length) - 1]! * 1000) / 1000;
  return {
    count: sorted.length,
    medianMs: at(0.5),
    p99Ms: at(0.99),
    maxMs: at(1),
  };
}

/**
 * Returns the metrics of a run.
 *
 * @param latencies The latencies by name, in ms.
 */
export function metricsOf(
  history: readonly HistoryEntry[],
  messages: MessageCounts,
  latencies: Readonly<Record<string, readonly number[]>>,
): SimulationMetrics {
  const operations = history.filter(isMeasured).length;
  const each = (count: number) => count / operations;
  return {
    operations,
    messagesPerOperation: operations === 0 ? undefined : {
      all: each(messages.all),
      betweenNodes: each(messages.betweenNodes),
      withServices: each(messages.withServices),
    },
    latencies: Object.fromEntries(
      Object.entries(latencies).filter(([, { length }]) => length > 0)
        .map(([name, list]) => [name, summarize(list)]),
    ),
  };
}

/**
 * Returns the time that each element of a set needed to reach every node, in ms.
 * These are Jepsen's "stable latencies". Their precision depends on the number of
 * reads.
 *
 * @param history Operations `add` and `read`.
 */
export function untilAllKnow(history: readonly HistoryEntry[]): number[] {
  return propagationOf(
    history.filter((entry) => entry.f === "read" || isMeasured(entry)),
  ).latenciesMs;
}
