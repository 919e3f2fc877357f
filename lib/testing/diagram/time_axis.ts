/**
 * Draws a diagram's time axis. Each tick has a time label and a grid line. All
 * sizes are in px.
 */
import type { EventName } from "../trace/known_event.ts";
import { AXIS_WIDTH, MARGIN } from "./metrics.ts";
import type { Frame, Row } from "./rows.ts";
import { element, line, round } from "./svg.ts";

/**
 * The events that can get a tick. Faults and violations need none, because
 * their captions include the time.
 */
const TICKED_EVENTS = new Set<EventName>([
  "send",
  "recv",
  "lost",
  "end",
  "note",
]);
const MIN_TICK_GAP = 22;
const MIN_DENSE_TICK_GAP = 30;
/** From this time on, ticks show whole ms. */
const NO_DECIMALS_FROM_MS = 10_000;
/** The offset of a label's right end from the start of its grid line. */
const LABEL_OFFSET = { x: -6, y: 4 };
const LABEL_COLOUR = "#5f6368";
const GRID_COLOUR = "#f0f1f3";

/**
 * Draws a tick for each row of the excerpt whose event is in `TICKED_EVENTS`,
 * unless the row has the same time as the previous tick or is too close to it.
 */
export function drawTimeAxis(rows: readonly Row[], frame: Frame): string[] {
  const minGap = frame.isDense ? MIN_DENSE_TICK_GAP : MIN_TICK_GAP;
  const ticks: Row[] = [];
  for (const row of rows) {
    if (row.part !== "inside" || !TICKED_EVENTS.has(row.event.e)) continue;
    const previousTick = ticks.at(-1);
    if (previousTick !== undefined) {
      const isTooClose = row.y - previousTick.y < minGap;
      const hasSameTime = row.event.t === previousTick.event.t;
      if (isTooClose || hasSameTime) continue;
    }
    ticks.push(row);
  }
  return ticks.map((tick) => drawTick(tick, frame));
}

function drawTick({ event, y }: Row, { width }: Frame): string {
  const left = { x: AXIS_WIDTH, y };
  const right = { x: width - MARGIN, y };
  const decimals = event.t < NO_DECIMALS_FROM_MS ? 1 : 0;
  const label = element("text", {
    x: left.x + LABEL_OFFSET.x,
    y: round(y + LABEL_OFFSET.y),
    "text-anchor": "end",
    fill: LABEL_COLOUR,
  }, `${event.t.toFixed(decimals)} ms`);
  return line(left, right, { stroke: GRID_COLOUR }) + label;
}
