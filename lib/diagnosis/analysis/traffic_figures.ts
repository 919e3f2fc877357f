/**
 * Breaks a test's messages down by type, and traces how values spread, to
 * explain the test's figures.
 */
import { type MessageType, TypeCounts } from "../messages/message_types.ts";
import { type Route, Spread } from "../messages/spread.ts";
import { isClient, isInternal } from "../messages/table.ts";
import { requestsOf } from "../../runner/conclusion.ts";
import type { TestResult } from "../../runner/result.ts";

/** The largest number of types in the results. A faulty node may invent one for each message. */
const MAX_TYPES = 20;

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
  types: MessageType[];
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
  const { setUp = [], messages, history, causedFaults, isShort } = result;
  const isCut = messages.length < result.messageCount;
  const untilMs = isCut ? (messages.at(-1)?.sentUs ?? 0) / 1000 : Infinity;
  const all = setUp.concat(messages);
  const mayHaveErrors = all.some(({ body, line }) =>
    body ? body.type === "error" : line.includes('"error"')
  );
  const counts = new TypeCounts(nodes, mayHaveErrors);
  const spread = new Spread(history, nodes);
  // Don't trace values if nodes were restarted, because a restarted node
  // forgets the values it had.
  const follows = isSet && spread.isPossible &&
    !causedFaults.some(({ kind }) => kind === "kill" || kind === "crash");
  for (const [m, message] of all.entries()) {
    const { src, dest, line, sentUs, arrivedUs = Infinity } = message;
    if (!isInternal(message) && !(follows && isClient(src))) continue;
    const body = message.body ?? JSON.parse(line).body;
    const sentMs = sentUs / 1000;
    const passage = { m, src, dest, body, sentMs, arrivedMs: arrivedUs / 1000 };
    const type = counts.add(passage);
    if (follows) spread.add(passage, type);
  }
  const routes = follows ? spread.finish(untilMs) : undefined;
  const counted = history.filter(({ invokedAt }) => invokedAt <= untilMs);
  return {
    ...!isShort && { operations: requestsOf(counted) },
    ...isCut && { untilMs },
    types: counts.all.slice(0, MAX_TYPES),
    betweenNodes: counts.betweenNodes,
    ...follows && { hasValues: routes !== undefined },
    typical: routes?.[Math.floor(routes.length / 2)],
    slowest: routes?.at(-1),
  };
}
