/** Follows the values of a set from the clients to all nodes. */
import type { MessageTable } from "./table.ts";

/** A message on the way of a value. */
export interface Hop {
  /** The message's number. */
  m: number;
  src: string;
  dest: string;
  /** The time from the value's arrival at `src` until this message left. */
  keptMs: number;
  travelMs: number;
}

/** The way of a value from the client's node to the node that it reached last. */
export interface Route {
  value: number;
  /** The time at which it reached its first node. */
  startMs: number;
  totalMs: number;
  hops: Hop[];
}

/** Returns the routes of the added values, the fastest first. None if some node never got a value. */
export function routesOf(
  table: MessageTable,
  nodes: readonly string[],
): Route[] {
  const routes: Route[] = [];
  for (const { f, status, value } of table.history) {
    if (f !== "add" || status !== "ok") continue;
    const gotMs = (node: string) =>
      table.values.firstAt(node, value)?.arrivedMs ?? Infinity;
    const last = nodes.reduce((a, b) => gotMs(b) > gotMs(a) ? b : a);
    if (gotMs(last) === Infinity) return [];
    const hops = table.routeTo(last, value).map((
      { m, src, dest, sentMs, arrivedMs },
    ) => ({
      m,
      src,
      dest,
      keptMs: rounded(sentMs - gotMs(src)),
      travelMs: rounded(arrivedMs - sentMs),
    }));
    const startMs = gotMs(hops[0]?.src ?? last);
    const totalMs = rounded(gotMs(last) - startMs);
    routes.push({ value: value as number, startMs, totalMs, hops });
  }
  return routes.sort((a, b) => a.totalMs - b.totalMs);
}

function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
