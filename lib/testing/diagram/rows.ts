/**
 * Places the events of a diagram on its vertical axis. Time is not to scale:
 * each event gets the height that it needs, and the idle time between two
 * events adds only a little. All sizes are in px.
 */
import type { KnownEvent } from "../trace/known_event.ts";
import { formatBanner, wrapBanner } from "./banner_text.ts";
import type { Excerpt } from "./excerpt.ts";
import type { Lanes } from "./lanes.ts";
import { LINE_HEIGHT } from "./metrics.ts";

const TOP_PADDING = 4;
const BOTTOM_PADDING = 12;
/** The height of a row in which a message leaves or arrives. */
const ROW_HEIGHT = 9;
const DENSE_ROW_HEIGHT = 4;
/** The extra height of a row in which a labelled arrow starts. */
const LABEL_EXTRA_HEIGHT = 4;
/** The start or the end of an RPC takes only a part of a row. */
const RPC_EVENTS_PER_ROW = 3;
/**
 * Idle time is drawn on a logarithmic scale: it gets one more row whenever it
 * has doubled this many times.
 */
const DOUBLINGS_PER_ROW = 3;
/** The maximum height of the idle time between two events, in rows. */
const MAX_IDLE_ROWS = 3;

/** The properties of a diagram that are known before its events are placed. */
export interface Frame {
  lanes: Lanes;
  /** The distance between two lanes. */
  laneGap: number;
  width: number;
  /** Whether there are so many messages that they are drawn smaller. */
  isDense: boolean;
  /** Whether the arrows have labels. */
  isLabelled: boolean;
}

/** The part of the trace that an event is in, relative to the excerpt. */
type TracePart = "before" | "inside" | "after";

/** An event and its position. */
export interface Row {
  event: KnownEvent;
  /**
   * The vertical position. Events outside the excerpt (the drawn range of the
   * trace) are clamped to the top or bottom of the diagram.
   */
  y: number;
  part: TracePart;
}

/**
 * Returns a row for each event, and the total height. Skips events that belong
 * to messages outside the excerpt.
 */
export function placeRows(
  events: readonly KnownEvent[],
  excerpt: Excerpt,
  frame: Frame,
): { rows: Row[]; height: number } {
  // Notes from before the excerpt are repeated in a line at the top.
  const hasEarlierNotes = events.some((event, index) =>
    event.e === "note" && locateInExcerpt(index, excerpt) === "before"
  );
  let y = hasEarlierNotes ? LINE_HEIGHT : TOP_PADDING;
  let lastDrawnMs: number | undefined;
  const rows: Row[] = [];
  for (const [index, event] of events.entries()) {
    const isHiddenMessage = "m" in event &&
      !excerpt.messageNumbers.has(event.m);
    if (isHiddenMessage) continue;
    const part = locateInExcerpt(index, excerpt);
    const eventHeight = part === "inside" ? measureEvent(event, frame) : 0;
    if (eventHeight > 0) {
      const idleMs = lastDrawnMs === undefined ? 0 : event.t - lastDrawnMs;
      y += measureIdleGap(idleMs, frame) + eventHeight;
      lastDrawnMs = event.t;
    }
    // An empty excerpt has all rows at the bottom, so that no bar is visible.
    const isAtBottom = part === "after" || excerpt.range === undefined;
    const padding = isAtBottom ? BOTTOM_PADDING : 0;
    rows.push({ event, y: y + padding, part });
  }
  return { rows, height: y + BOTTOM_PADDING };
}

/** If the excerpt is empty, every event counts as coming before it. */
function locateInExcerpt(index: number, { range }: Excerpt): TracePart {
  if (range === undefined || index < range.firstIndex) return "before";
  return index > range.lastIndex ? "after" : "inside";
}

function rowHeightOf({ isDense }: Frame): number {
  return isDense ? DENSE_ROW_HEIGHT : ROW_HEIGHT;
}

function measureIdleGap(idleMs: number, frame: Frame): number {
  const rowHeight = rowHeightOf(frame);
  // Adding 1 gives simultaneous events a gap of 0, and avoids negative gaps.
  const height = rowHeight * Math.log2(1 + idleMs) / DOUBLINGS_PER_ROW;
  return Math.min(height, MAX_IDLE_ROWS * rowHeight);
}

/** Returns the height that an event needs, or 0 if it takes no space. */
function measureEvent(event: KnownEvent, frame: Frame): number {
  const rowHeight = rowHeightOf(frame);
  switch (event.e) {
    case "send":
      return frame.isLabelled ? rowHeight + LABEL_EXTRA_HEIGHT : rowHeight;
    case "recv":
    case "lost":
      return rowHeight;
    case "rpc":
    case "end":
      return frame.lanes.has(event.node) ? rowHeight / RPC_EVENTS_PER_ROW : 0;
    case "heal":
    case "note":
      return LINE_HEIGHT;
    case "fault":
      return measureBanner(formatBanner(event), frame);
    case "violation":
      // The extra half line keeps the banner clear of the previous time label.
      return measureBanner(formatBanner(event), frame) + LINE_HEIGHT / 2;
    default:
      return 0;
  }
}

function measureBanner(text: string, { width }: Frame): number {
  return wrapBanner(text, width).length * LINE_HEIGHT;
}
