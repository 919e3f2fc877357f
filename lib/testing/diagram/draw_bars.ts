/**
 * Draws the bars of a diagram. A wide bar covers a node's lane during a crash
 * or a pause, and a thin bar beside the lane shows a pending RPC. All sizes are
 * in px.
 */
import { type Bar, MAX_COLUMN_INDEX, type RpcState } from "./bars.ts";
import { type Attributes, element, round, title } from "./svg.ts";

/** The bar of a node that is down or paused. */
export const OUTAGE_BAR = { width: 10, colour: "#5f6368" } as const;
/** The width of an RPC's bar. */
export const RPC_BAR_WIDTH = 3;
/** The colour of an RPC's bar, and its caption in the legend. */
export const RPC_BARS: Record<RpcState, { colour: string; caption: string }> = {
  waiting: { colour: "#4263eb", caption: "request waiting" },
  replied: { colour: "#34a853", caption: "request answered" },
  reaped: { colour: "#d93025", caption: "request timed out" },
  cancelled: {
    colour: "#9aa0a6",
    caption: "request cancelled, or lost in a crash",
  },
};

const OUTAGE_OPACITY = { crash: 0.6, pause: 0.3 };
/** Even the shortest bar must be visible. */
const MIN_HEIGHT = 1.5;
/** The bars of concurrent RPCs lie side by side, in columns of this width. */
const COLUMN_WIDTH = 5;
/**
 * The part of the gap between lanes that is reserved for outages and the first
 * column.
 */
const RESERVED_WIDTH = 14;

/** Draws a bar with its tooltip. `laneGap` is the distance to the next lane. */
export function drawBar(bar: Bar, laneGap: number): string {
  const { fromY, toY, tooltip } = bar;
  return element("rect", {
    ...chooseAttributes(bar, laneGap),
    y: round(fromY),
    height: round(Math.max(MIN_HEIGHT, toY - fromY)),
  }, title(tooltip));
}

/** Returns a bar's horizontal position, width and fill. */
function chooseAttributes(
  { kind, laneX, column }: Bar,
  laneGap: number,
): Attributes {
  if (kind === "crash" || kind === "pause") {
    return {
      x: laneX - OUTAGE_BAR.width / 2,
      width: OUTAGE_BAR.width,
      fill: OUTAGE_BAR.colour,
      opacity: OUTAGE_OPACITY[kind],
    };
  }
  // The bars that don't fit before the next lane overlap in the last column.
  // Column 0 is already reserved, so the number of further columns that fit is
  // also the index of the last one.
  const availableWidth = Math.max(0, laneGap - RESERVED_WIDTH);
  const lastColumn = Math.min(
    MAX_COLUMN_INDEX,
    Math.floor(availableWidth / COLUMN_WIDTH),
  );
  const offset = Math.min(column, lastColumn) * COLUMN_WIDTH;
  return {
    x: laneX + OUTAGE_BAR.width / 2 + offset,
    width: RPC_BAR_WIDTH,
    fill: RPC_BARS[kind].colour,
  };
}
