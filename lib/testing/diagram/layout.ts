/**
 * Computes the layout of a space-time diagram. Each participant has a vertical
 * lane, time runs downwards, and each message is an arrow. All sizes are in px.
 */
import type { KnownEvent, SendEvent } from "../trace/known_event.ts";
import {
  type Banner,
  layOutBanners,
  layOutNotes,
  type Note,
} from "./annotations.ts";
import { type Bar, layOutBars } from "./bars.ts";
import { selectExcerpt } from "./excerpt.ts";
import { chooseLanes, type Lanes } from "./lanes.ts";
import { type MessageStyle, MessageStyler } from "./message_styles.ts";
import {
  AXIS_WIDTH,
  estimateLegendWidth,
  estimateTextWidth,
  LABEL_DISTANCE,
  LABEL_FONT_SIZE,
  MARGIN,
  NAME_FONT_SIZE,
} from "./metrics.ts";
import type { DiagramOptions } from "./options.ts";
import { type Frame, placeRows, type Row } from "./rows.ts";

const DEFAULT_LANE_GAP = 150;
/** The minimum distance between lanes that leaves room for labels. */
const MIN_LABELLED_GAP = 100;
/**
 * The distance from the time axis to the first lane, with and without room for
 * labels.
 */
const FIRST_LANE_INDENT = { wide: 80, narrow: 30 };
/** The minimum distance from the last label to the diagram's right edge. */
const EDGE_CLEARANCE = 10;
/** The space after the last lane may be this much narrower than a lane gap. */
const LAST_GAP_TRIM = 10;
/** With more messages than this, arrows are smaller and have no labels. */
const MAX_LABELLED_MESSAGES = 300;

/** A message between two lanes, before its vertical position is known. */
interface StyledMessage extends MessageStyle {
  event: SendEvent;
  fromX: number;
  toX: number;
}

/** The arrow of a message. A duplicated message has one arrow for each copy. */
export interface Arrow extends StyledMessage {
  fromY: number;
  toY: number;
  /** The state of the message when the trace ends. */
  end: "recv" | "lost" | "in-flight";
  /** The reason for a loss, such as "partition". */
  lossReason?: string | undefined;
}

/** The positions, texts and colours of everything in a diagram. */
export interface Layout extends Frame {
  height: number;
  rows: Row[];
  /** The colour of each kind of message. */
  colours: ReadonlyMap<string, string>;
  arrows: Arrow[];
  bars: Bar[];
  banners: Banner[];
  notes: Note[];
}

/**
 * Lays out the events of a trace.
 *
 * @throws {RangeError} `fromMs` is negative or after `toMs`, `laneGap` is not
 *   positive, or one of them is NaN.
 */
export function layOut(
  events: readonly KnownEvent[],
  options: DiagramOptions,
): Layout {
  const { fromMs = 0, toMs = Infinity, laneGap = DEFAULT_LANE_GAP } = options;
  checkRanges(fromMs, toMs, laneGap);
  const laneIds = chooseLanes(events, options.lanes);
  const lanes = new Map(laneIds.map((id, i) => [id, placeLane(i, laneGap)]));
  const excerpt = selectExcerpt(events, lanes, { fromMs, toMs });
  const isDense = excerpt.messageNumbers.size > MAX_LABELLED_MESSAGES;
  const isLabelled = !isDense && laneGap >= MIN_LABELLED_GAP;

  // Style the whole trace, so that all its excerpts have the same colours.
  const styler = new MessageStyler(options);
  const messages = styleMessages(events, lanes, styler);
  const maxLabelLength = measureLongestLabel(
    messages.values(),
    styler.colours.keys(),
  );
  const width = measureWidth({ lanes, laneGap, isLabelled }, maxLabelLength);

  const frame = { lanes, laneGap, width, isDense, isLabelled };
  const { rows, height } = placeRows(events, excerpt, frame);
  return {
    ...frame,
    height,
    rows,
    colours: styler.colours,
    arrows: layOutArrows(rows, messages),
    bars: layOutBars(rows, lanes, height),
    banners: layOutBanners(rows),
    notes: layOutNotes(rows, lanes),
  };
}

function checkRanges(fromMs: number, toMs: number, laneGap: number): void {
  // The conditions are negated so that they reject NaN, too.
  if (!(fromMs >= 0 && toMs >= fromMs)) {
    throw new RangeError(
      `'fromMs' must be from 0, and no later than 'toMs': current values are ${fromMs} and ${toMs}`,
    );
  }
  if (!(laneGap > 0)) {
    throw new RangeError(
      `'laneGap' must be above 0: current value is ${laneGap}`,
    );
  }
}

/** Returns the x coordinate of the lane at `index`. */
function placeLane(index: number, laneGap: number): number {
  const indent = laneGap < MIN_LABELLED_GAP
    ? FIRST_LANE_INDENT.narrow
    : FIRST_LANE_INDENT.wide;
  return AXIS_WIDTH + indent + index * laneGap;
}

/**
 * Styles each message whose sender and receiver both have a lane. The result is
 * keyed by message number.
 */
function styleMessages(
  events: readonly KnownEvent[],
  lanes: Lanes,
  styler: MessageStyler,
): Map<number, StyledMessage> {
  const messages = new Map<number, StyledMessage>();
  for (const event of events) {
    if (event.e !== "send") continue;
    const fromX = lanes.get(event.src);
    const toX = lanes.get(event.dest);
    if (fromX === undefined || toX === undefined) continue;
    messages.set(event.m, { event, fromX, toX, ...styler.style(event.body) });
  }
  return messages;
}

/**
 * Returns the length of the longest label, in characters. For each kind of message,
 * such as "read", the label of its reply, "read_ok", counts too.
 */
function measureLongestLabel(
  messages: Iterable<StyledMessage>,
  kinds: Iterable<string>,
): number {
  let longest = 0;
  for (const { label } of messages) longest = Math.max(longest, label.length);
  for (const kind of kinds) longest = Math.max(longest, `${kind}_ok`.length);
  return longest;
}

/**
 * Returns a width that fits the lanes, their names, the labels and the legend.
 */
function measureWidth(
  { lanes, laneGap, isLabelled }: Pick<
    Frame,
    "lanes" | "laneGap" | "isLabelled"
  >,
  maxLabelLength: number,
): number {
  const lastLaneX = placeLane(lanes.size - 1, laneGap);
  const rightEdges = [
    lastLaneX + laneGap - LAST_GAP_TRIM,
    MARGIN + estimateLegendWidth(maxLabelLength),
  ];
  for (const [id, x] of lanes) {
    rightEdges.push(x + estimateTextWidth(id.length, NAME_FONT_SIZE));
  }
  if (isLabelled) {
    // The rightmost label belongs to an arrow from the second to last lane,
    // because arrows from the last lane have their labels on its left.
    const labelX = lastLaneX - laneGap + LABEL_DISTANCE;
    const labelWidth = estimateTextWidth(maxLabelLength, LABEL_FONT_SIZE);
    rightEdges.push(labelX + labelWidth + EDGE_CLEARANCE);
  }
  return Math.ceil(Math.max(...rightEdges));
}

/**
 * Starts an arrow at each send, and ends the arrow at the message's first
 * arrival or loss. Each further copy gets its own arrow from the same start.
 */
function layOutArrows(
  rows: readonly Row[],
  messages: ReadonlyMap<number, StyledMessage>,
): Arrow[] {
  const arrows: Arrow[] = [];
  const firstCopies = new Map<number, Arrow>();
  for (const { event, y } of rows) {
    if (event.e === "send") {
      const message = messages.get(event.m);
      if (message === undefined) continue;
      const arrow: Arrow = { ...message, fromY: y, toY: y, end: "in-flight" };
      firstCopies.set(event.m, arrow);
      arrows.push(arrow);
    } else if (event.e === "recv" || event.e === "lost") {
      const arrow = firstCopies.get(event.m);
      if (arrow === undefined) continue;
      const ending = { toY: y, end: event.e, lossReason: event.why };
      const isDuplicate = arrow.end !== "in-flight";
      if (isDuplicate) arrows.push({ ...arrow, ...ending });
      else Object.assign(arrow, ending);
    }
  }
  return arrows;
}
