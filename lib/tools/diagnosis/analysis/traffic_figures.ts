/**
 * Breaks a test's messages down by type, and traces how values spread, to
 * explain the test's figures.
 */
import { countRequests } from "../../../testing/checkers/history.ts";
import {
  countMessageTypes,
  type MessageTypeStats,
} from "../../../testing/causes/messages/message_types.ts";
import {
  findRoutes,
  type Route,
} from "../../../testing/causes/messages/spread.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";

/**
 * The largest number of message types in the results. A faulty node may invent
 * a new type for each message.
 */
const MAX_TYPES = 20;
/**
 * The smallest number of added values for which routes are traced. Fewer values
 * say too little.
 */
const MIN_VALUES = 20;

/** A breakdown of a test's messages. */
export interface TrafficFigures {
  /**
   * The number of operations in the analysed period. Undefined for a short run
   * of `gyre sim`.
   */
  operations?: number;
  /**
   * The end of the analysed period, if only the run's first messages were kept.
   */
  untilMs?: number;
  types: MessageTypeStats[];
  /** The number of messages without those to and from services. */
  betweenNodes: number;
  /**
   * Whether the values of a set were found in the messages. The field is
   * missing if Gyre did not look for values.
   */
  hasValues?: boolean;
  /**
   * The routes of the values that took the median and the longest time to reach
   * all nodes.
   */
  typical?: Route | undefined;
  slowest?: Route | undefined;
}

/** Analyses the stored messages of a test. */
export function analyseTraffic(
  result: TestResult,
  nodes: readonly string[],
): TrafficFigures {
  const table = tableOf(result);
  const tracesValues = result.dataKind === "set" && canTraceValues(result);
  const values = tracesValues && table.values.isTraceable
    ? table.values
    : undefined;
  const routes = values ? findRoutes(table, nodes) : undefined;
  const isNode = (id: string) => table.roleOf(id) === "node";
  const betweenNodes = table.internal.filter(({ src, dest }) =>
    isNode(src) && isNode(dest)
  );
  const traffic: TrafficFigures = {
    ...measurePeriod(result),
    types: countMessageTypes(table, values).slice(0, MAX_TYPES),
    betweenNodes: betweenNodes.length,
  };
  if (tracesValues) traffic.hasValues = routes !== undefined;
  // The routes are sorted by their duration.
  traffic.typical = routes?.[Math.floor(routes.length / 2)];
  traffic.slowest = routes?.at(-1);
  return traffic;
}

/**
 * Whether a run has enough values, and no restart. A restarted node forgets its
 * values, which would distort their routes.
 */
function canTraceValues({ history, causedFaults }: TestResult): boolean {
  const additions = history.filter(({ f }) => f === "add");
  const hadRestart = causedFaults.some(({ kind }) =>
    kind === "kill" || kind === "crash"
  );
  return additions.length >= MIN_VALUES && !hadRestart;
}

type Period = Pick<TrafficFigures, "operations" | "untilMs">;

/** Describes the part of a run whose messages were stored. */
function measurePeriod(
  { messages, messageCount, history, isShort }: TestResult,
): Period {
  const isTruncated = messages.length < messageCount;
  const lastSentUs = messages.at(-1)?.sentUs ?? 0;
  const untilMs = isTruncated ? lastSentUs / 1000 : Infinity;
  const period: Period = {};
  if (!isShort) {
    period.operations = countRequests(
      history.filter(({ invokedAt }) => invokedAt <= untilMs),
    );
  }
  if (isTruncated) period.untilMs = untilMs;
  return period;
}
