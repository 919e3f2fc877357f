/**
 * Draws the space-time diagram of the latest events so that it fits a given
 * width. Each node, client or service has a vertical "lane".
 */
import { diagram } from "../../lib/testing/diagram/diagram.ts";

/** The width of the space beside the lanes, in px. */
const MARGINS = 100;
/** Matches the first `width` attribute, which is that of the whole SVG. */
const WIDTH = / width="(\d+)"/;
/** The minimum distance between lanes that have short names, in px. */
const MIN_GAP = 26;

/**
 * Draws the diagram as SVG. It is wider than `width` only if the lanes need `minGap`.
 *
 * @param excerpt The lines of the trace, and the start of the time span.
 * @param types The types of all requests, in the order of their colours.
 * @param lanes The ids of the nodes, clients and services.
 * @param width The width that the lanes fill, in px.
 * @param minGap The minimum distance between lanes, in px.
 */
export function drawDiagram(
  excerpt: { lines: readonly string[]; fromMs: number },
  types: readonly string[],
  lanes: readonly string[],
  width: number,
  minGap: number = MIN_GAP,
): string {
  const { lines, fromMs } = excerpt;
  let laneGap = Math.floor((width - MARGINS) / lanes.length);
  while (true) {
    laneGap = Math.max(minGap, laneGap);
    const svg = diagram(lines, { fromMs, types, lanes, laneGap });
    const excess = Number(WIDTH.exec(svg)?.[1] ?? 0) - width;
    if (excess <= 0 || laneGap === minGap) return svg;
    // The labels beside the last lane made the diagram too wide, so try again
    // with closer lanes.
    laneGap -= Math.ceil(excess / lanes.length);
  }
}
