/** Turns the changes in the number of pending requests into the curves of a chart. */
import { lastItem, type NonEmpty } from "../../lib/util/non_empty.ts";
import type { Chart, Curve } from "../panels.ts";

/** The number of sections into which the time axis is divided. */
const SECTIONS = 240;
/** The maximum number of nodes with curves of their own. */
const MAX_CURVES = 5;

/** A change in the number of a node's pending requests. */
export interface PendingChange {
  /** The index of the trace line that caused the change. */
  line: number;
  atMs: number;
  node: string;
  /** The number of pending requests afterwards, at this node. */
  own: number;
  /** The number of pending requests afterwards, at all nodes. */
  total: number;
}

/** Returns a curve for each node with requests, or one for all nodes if there are many. */
export function createChart(
  changes: readonly PendingChange[],
  nowMs: number,
): Chart {
  const curves = createCurves(changes, nowMs);
  const counts = curves.flatMap(({ points }) =>
    points.map(([, count]) => count)
  );
  return { curves, most: Math.max(0, ...counts) };
}

function createCurves(
  changes: readonly PendingChange[],
  nowMs: number,
): Curve[] {
  const byNode = Map.groupBy(changes, ({ node }) => node);
  if (byNode.size > MAX_CURVES) {
    return [{ node: undefined, points: sample(changes, "total", nowMs) }];
  }
  return [...byNode].sort(([a], [b]) => a < b ? -1 : 1)
    .map(([node, own]) => ({ node, points: sample(own, "own", nowMs) }));
}

/**
 * Reduces the changes to at most two points per section of the time axis: the
 * highest value, so that no peak is lost, and the value at the section's end.
 */
function sample(
  changes: readonly PendingChange[],
  field: "own" | "total",
  nowMs: number,
): Curve["points"] {
  const sectionMs = Math.max(1, nowMs / SECTIONS);
  const points: NonEmpty<[atMs: number, pending: number]> = [[0, 0]];
  let current = 0;
  for (const { atMs, [field]: pending } of changes) {
    const last = lastItem(points);
    const [peakMs, peak] = last;
    // The last point holds the peak of its section. When a new section starts,
    // the curve first drops from that peak to the current value.
    if (Math.floor(peakMs / sectionMs) === Math.floor(atMs / sectionMs)) {
      last[1] = Math.max(peak, pending);
    } else {
      if (peak !== current) {
        points.push([Math.min(atMs, peakMs + sectionMs / 2), current]);
      }
      points.push([atMs, pending]);
    }
    current = pending;
  }
  const [peakMs, peak] = lastItem(points);
  if (peak !== current) {
    points.push([Math.min(nowMs, peakMs + sectionMs), current]);
  }
  points.push([nowMs, current]);
  return points;
}
