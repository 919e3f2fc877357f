/** Traces how each value that a client added to a set spread to all nodes. */
import { roundToMicroseconds } from "../../checkers/propagation.ts";
import type { MessageTable } from "./table.ts";

/** The arrival time of a value that didn't reach a node. */
const NEVER = Infinity;

/** A message on a value's route. */
export interface Hop {
  /** The message's number. */
  m: number;
  src: string;
  dest: string;
  /** The delay between `src` receiving the value and sending this message. */
  keptMs: number;
  /** The time that the message was in flight. */
  travelMs: number;
}

/**
 * The route of a value from the node where it was added to the node that it
 * reached last.
 */
export interface Route {
  value: unknown;
  /** The time at which the value reached its first node. */
  startMs: number;
  /** The time from `startMs` until the value had reached every node. */
  totalMs: number;
  hops: Hop[];
}

/**
 * Returns the route of each acknowledged value, the fastest first. Returns no
 * routes at all if some value never reached some node.
 *
 * @param nodes The ids of all nodes. Must not be empty.
 */
export function findRoutes(
  table: MessageTable,
  nodes: readonly string[],
): Route[] {
  const routes: Route[] = [];
  for (const operation of table.history) {
    const isAcknowledgedAdd = operation.f === "add" &&
      operation.status === "ok";
    if (!isAcknowledgedAdd) continue;
    const route = findRoute(operation.value, table, nodes);
    if (route === undefined) return [];
    routes.push(route);
  }
  return routes.sort((a, b) => a.totalMs - b.totalMs);
}

/** Returns a value's route, or `undefined` if it didn't reach every node. */
function findRoute(
  value: unknown,
  table: MessageTable,
  nodes: readonly string[],
): Route | undefined {
  const reachedMs = (node: string) =>
    table.values.firstArrivalAt(node, value)?.arrivedMs ?? NEVER;
  const lastNode = nodes.reduce((latest, node) =>
    reachedMs(node) > reachedMs(latest) ? node : latest
  );
  if (reachedMs(lastNode) === NEVER) return undefined;

  const messages = table.routeTo(lastNode, value);
  const hops = messages.map(({ m, src, dest, sentMs, arrivedMs }) => ({
    m,
    src,
    dest,
    keptMs: roundToMicroseconds(sentMs - reachedMs(src)),
    travelMs: roundToMicroseconds(arrivedMs - sentMs),
  }));
  // A route without hops, as in a one-node cluster, starts where it ends.
  const firstNode = hops[0]?.src ?? lastNode;
  const startMs = reachedMs(firstNode);
  const totalMs = roundToMicroseconds(reachedMs(lastNode) - startMs);
  return { value, startMs, totalMs, hops };
}
