/**
 * Breaks a test's messages down by type, and traces how values spread, to
 * explain the test's figures.
 */
import { countRequests } from "../../../testing/checkers/history.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import {
  countMessageTypes,
  type MessageTypeStats,
} from "../../../testing/explain/messages/message_types.ts";
import {
  findRoutes,
  type Route,
} from "../../../testing/explain/messages/spread.ts";

/** The largest number of types in the results. A faulty node may invent one for each message. */
const MAX_TYPES = 20;
/** Figures about fewer values than this say little. */
const MIN_VALUES = 20;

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
  /** Whether the values of a set were found in the messages. It is missing if they were not looked for. */
  hasValues?: boolean;
  /**
   * The routes of the values that took the median and the longest time to reach
   * all nodes.
   */
  typical?: Route | undefined;
  slowest?: Route | undefined;
}

/** @param isSet Whether the workload adds values to a set. */
export function trafficOf(
  result: TestResult,
  nodes: readonly string[],
  isSet: boolean,
): TrafficFigures {
  const { messages, history, causedFaults, isShort } = result;
  const isCut = messages.length < result.messageCount;
  const untilMs = isCut ? (messages.at(-1)?.sentUs ?? 0) / 1000 : Infinity;
  const table = tableOf(result);
  // Don't trace values if nodes were restarted, because a restarted node
  // forgets the values it had.
  const follows = isSet &&
    history.filter(({ f }) => f === "add").length >= MIN_VALUES &&
    !causedFaults.some(({ kind }) => kind === "kill" || kind === "crash");
  const values = follows && table.values.isTraceable ? table.values : undefined;
  const routes = values && findRoutes(table, nodes);
  const isNode = (id: string) => table.roleOf(id) === "node";
  const counted = history.filter(({ invokedAt }) => invokedAt <= untilMs);
  return {
    ...!isShort && { operations: countRequests(counted) },
    ...isCut && { untilMs },
    types: countMessageTypes(table, values).slice(0, MAX_TYPES),
    betweenNodes:
      table.internal.filter(({ src, dest }) => isNode(src) && isNode(dest))
        .length,
    ...follows && { hasValues: routes !== undefined },
    typical: routes?.[Math.floor(routes.length / 2)],
    slowest: routes?.at(-1),
  };
}
