/** Turns the changes in the number of pending requests into the lines of a chart. */
import type { Chart, Curve } from "../panels.ts";

/** The number of sections of a line. */
const POINTS = 240;
/** The maximum number of nodes with lines of their own. */
const MOST_LINES = 5;

/** A change in the number of a node's pending requests. */
export interface PendingChange {
  /** The number of its trace line. */
  line: number;
  atMs: number;
  node: string;
  /** The number afterwards, at this node and at all nodes. */
  own: number;
  total: number;
}

/** Returns a line for each node with requests, or one for all nodes if there are many. */
export function chartOf(
  changes: readonly PendingChange[],
  nowMs: number,
): Chart {
  const byNode = Map.groupBy(changes, ({ node }) => node);
  const curves = byNode.size > MOST_LINES
    ? [{ node: undefined, points: pointsOf(changes, "total", nowMs) }]
    : [...byNode.keys()].sort().map((node) => ({
      node,
      points: pointsOf(byNode.get(node)!, "own", nowMs),
    }));
  const counts = curves.flatMap(({ points }) =>
    points.map(([, count]) => count)
  );
  return { curves, most: Math.max(0, ...counts) };
}

function pointsOf(
  changes: readonly PendingChange[],
  field: "own" | "total",
  nowMs: number,
): Curve["points"] {
  const step = Math.max(1, nowMs / POINTS);
  const points: [number, number][] = [[0, 0]];
  let now = 0;
  for (const { atMs, [field]: pending } of changes) {
    const last = points.at(-1)!;
    // Keep the highest point of each section, so that no peak is lost, and the last one.
    if (Math.floor(last[0] / step) === Math.floor(atMs / step)) {
      last[1] = Math.max(last[1], pending);
    } else {
      if (last[1] !== now) {
        points.push([Math.min(atMs, last[0] + step / 2), now]);
      }
      points.push([atMs, pending]);
    }
    now = pending;
  }
  const last = points.at(-1)!;
  if (last[1] !== now) points.push([Math.min(nowMs, last[0] + step), now]);
  points.push([nowMs, now]);
  return points;
}
