/** The diagram of the last events. */
import { diagram } from "../../lib/testing/diagram/diagram.ts";

/** The width of the space beside the lanes, in px. */
const BESIDE_LANES = 100;
/** The width of a drawing. */
const WIDTH = / width="(\d+)"/;
/** The distance between lanes that have short names, in px. */
const MIN_GAP = 26;

/**
 * Draws the diagram.
 *
 * @param last The lines of the trace, and the start of the time span.
 * @param types The types of all requests, in the order of their colours.
 * @param lanes The ids of the nodes, clients and services.
 * @param width The width that the lanes fill, in px.
 * @param minGap The minimum distance between lanes, in px.
 */
export function draw(
  last: { lines: readonly string[]; fromMs: number },
  types: readonly string[],
  lanes: readonly string[],
  width: number,
  minGap: number = MIN_GAP,
): string {
  let laneGap = Math.floor((width - BESIDE_LANES) / lanes.length);
  while (true) {
    laneGap = Math.max(minGap, laneGap);
    const { fromMs } = last;
    const drawn = diagram(last.lines, { fromMs, types, lanes, laneGap });
    const tooWide = Number(WIDTH.exec(drawn)?.[1] ?? 0) - width;
    if (tooWide <= 0 || laneGap === minGap) return drawn;
    // The labels beside the last lane need room, too.
    laneGap -= Math.ceil(tooWide / lanes.length);
  }
}
