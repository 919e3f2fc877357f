/**
 * Computes the figures of a test, such as its message counts and latencies, in
 * the same way as Maelstrom.
 */
import {
  countRequests,
  type HistoryEntry,
  type OperationStatus,
} from "../../../testing/checkers/history.ts";
import { measurePropagation } from "../../../testing/checkers/propagation.ts";
import { isComplete } from "../../runner/load.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";

/** Maelstrom's percentiles, as fractions. */
export const POINTS = [0, 0.5, 0.95, 0.99, 1] as const;

/** The value at each percentile. */
export type Percentiles = Record<typeof POINTS[number], number>;

/** The counts and latencies of a test. */
export interface Figures {
  operations: number;
  /** The number of operations that succeeded, failed, or have an unknown outcome. */
  ok: number;
  fail: number;
  info: number;
  /** The number of all messages after the set-up. */
  messages: number;
  /** The number of messages between nodes, and with services. */
  serverMessages: number;
  /** `serverMessages` per operation. */
  messagesPerOperation: number;
  /** The time until the reply to a successful request. */
  latenciesMs: Percentiles | undefined;
  /** The time until all reads contained a value, in whole ms. */
  stableLatenciesMs: Percentiles | undefined;
  /**
   * Maelstrom's counts of the values that clients added to a set. A value is
   * stable if the last read contains it, and lost otherwise. A stable value is
   * also stale if its latency isn't 0. The verdict checks the final reads of
   * all nodes, so it can report more missing values than `lost`.
   */
  values?: { stable: number; stale: number; lost: number };
}

/** Computes the figures of a test. Only the workloads of sets have stable latencies. */
export function computeFigures(
  result: TestResult,
  { hasStableLatencies }: { hasStableLatencies: boolean },
): Figures {
  const { history } = result;
  const withStatus = (wanted: OperationStatus) =>
    history.filter(({ status }) => status === wanted);
  const operations = countRequests(history);
  const fail = withStatus("fail").length;
  const info = withStatus("info").length;
  const figures: Figures = {
    operations,
    // A Kafka poll and its commit count as one operation, which fails if the
    // commit does.
    ok: operations - fail - info,
    fail,
    info,
    messages: result.messageCount,
    serverMessages: result.messagesBetweenNodes,
    messagesPerOperation: tableOf(result).messagesPerRequest,
    latenciesMs: percentiles(withStatus("ok").map(latencyOf)),
    stableLatenciesMs: undefined,
  };
  if (!hasStableLatencies || lacksLastRead(history)) return figures;
  const kept = history.filter((entry) => isComplete([entry]));
  return { ...figures, ...computeSetFigures(kept, result.unkeptSightings) };
}

/** Whether a test was too long to keep its last read, which tells the stable values from the lost ones. */
export function lacksLastRead(history: readonly HistoryEntry[]): boolean {
  return !isComplete(history) &&
    !history.some(({ f, final, status }) =>
      final && f === "read" && status === "ok"
    );
}

/** Returns an operation's latency in ms, rounded to whole µs. */
function latencyOf({ invokedAt, completedAt }: HistoryEntry): number {
  return Math.round((completedAt - invokedAt) * 1000) / 1000;
}

/** Computes the figures that describe how the values of a set spread. */
export function computeSetFigures(
  history: readonly HistoryEntry[],
  unkept?: TestResult["unkeptSightings"],
): Pick<Figures, "stableLatenciesMs" | "values"> {
  const { latenciesMs, lost } = measurePropagation(history, unkept);
  const wholeMs = latenciesMs.map(Math.floor);
  const stale = wholeMs.filter((ms) => ms > 0).length;
  return {
    stableLatenciesMs: percentiles(wholeMs),
    values: { stable: wholeMs.length, stale, lost },
  };
}

/**
 * Returns Maelstrom's percentiles, or `undefined` if there are no values. Each
 * percentile is the sorted value at index `floor(count * point)`, without
 * interpolation.
 */
export function percentiles(
  values: readonly number[],
): Percentiles | undefined {
  const { length } = values;
  if (length === 0) return undefined;
  const sorted = Float64Array.from(values).sort();
  const indexOf = (point: number) =>
    Math.min(length - 1, Math.floor(length * point));
  const entries = POINTS.map((point) => [point, sorted[indexOf(point)]]);
  return Object.fromEntries(entries);
}
