/**
 * Draws the messages of a diagram as arrows between lanes. Sizes are in px, unless
 * stated otherwise.
 */
import { stringifyExact } from "../../util/exact_json.ts";
import type { Arrow, Layout } from "./layout.ts";
import { FAILED_COLOUR } from "./message_colours.ts";
import {
  estimateTextWidth,
  LABEL_DISTANCE,
  LABEL_FONT_SIZE,
} from "./metrics.ts";
import {
  type Attributes,
  container,
  element,
  escapeXml,
  halo,
  line,
  type Point,
  round,
  title,
  translate,
} from "./svg.ts";

/** The width of a line, and the size of its arrowhead in multiples of that width. */
const NORMAL_SIZES = { stroke: 1.3, head: 6 };
const DENSE_SIZES = { stroke: 1, head: 5 };
/**
 * The arrow of a message that is lost in the network stops `gap` short of the
 * receiver's lane, but covers at least `minFraction` of the distance.
 */
const LOST_ARROW = { gap: 14, minFraction: 0.5 };
/**
 * The arrow of a message that is still in flight when the trace ends covers
 * `fraction` of the distance to its receiver, and drops by `descent`.
 */
const IN_FLIGHT_ARROW = { fraction: 0.45, descent: 8 };
/** The leftward bulge of a node's message to itself. */
const SELF_MESSAGE_BULGE = 26;
/** The distance from a lane to a label on its left. */
const LEFT_LABEL_DISTANCE = 10;
/** The distance of a label above its arrow. */
const LABEL_LIFT = 2;
/** A label keeps this distance from the left edge of the diagram. */
const MIN_LABEL_X = 4;
const LABEL_HALO_WIDTH = 2.5;
const REPLY_DASH_PATTERN = "5 2";
/**
 * The loss reasons which mean that the receiver wasn't running. Such a message
 * crossed the network, so its arrow reaches the receiver's lane.
 */
const ABSENT_RECEIVER_REASONS: ReadonlySet<string | undefined> = new Set([
  "down",
  "starting",
  "nobody",
]);

/** The mark at the end of a lost message, centred on the origin. */
export const CROSS = element("path", {
  d: "M-3.5 -3.5L3.5 3.5M3.5 -3.5L-3.5 3.5",
  stroke: FAILED_COLOUR,
  "stroke-width": 2,
});

/**
 * The position of a label. `x` and `y` are the text anchor: the end of the
 * baseline that is nearer to the sender.
 */
interface LabelBox extends Point {
  left: number;
  width: number;
}

/** Defines an arrowhead for each colour in a diagram. */
export function defineArrowheads({ arrows, isDense }: Layout): string {
  const sizes = isDense ? DENSE_SIZES : NORMAL_SIZES;
  const colours = new Set(arrows.map(({ colour }) => colour));
  const markers = [...colours].map((colour) => {
    const triangle = element("path", { d: "M0 0L8 4L0 8z", fill: colour });
    return element("marker", {
      id: toArrowheadId(colour),
      viewBox: "0 0 8 8",
      refX: 8,
      refY: 4,
      markerWidth: sizes.head,
      markerHeight: sizes.head,
      orient: "auto-start-reverse",
    }, triangle);
  });
  return container("defs", {}, markers);
}

/** Returns the value of `marker-end` that gives a line an arrowhead. */
export function toArrowheadUrl(colour: string): string {
  return `url(#${toArrowheadId(colour)})`;
}

/** Turns "#1f6fb4" into "a1f6fb4", as an XML id can't start with a digit. */
function toArrowheadId(colour: string): string {
  return colour.replace("#", "a");
}

/** Draws the arrows of one page. Each has its message's number in `data-m`. */
export function drawArrows(arrows: readonly Arrow[], layout: Layout): string[] {
  const placedLabels: LabelBox[] = [];
  return arrows.map((arrow) => {
    const style = chooseStroke(arrow, layout);
    if (arrow.fromX === arrow.toX) return drawSelfMessage(arrow, style);

    const start = { x: arrow.fromX, y: arrow.fromY };
    const tip = findTip(arrow);
    const parts = [drawTooltip(arrow), line(start, tip, style)];
    if (arrow.end === "lost") parts.push(translate(tip, CROSS));
    if (layout.isLabelled) {
      const box = placeLabel(arrow, placedLabels);
      placedLabels.push(box);
      parts.push(drawLabel(arrow, box));
    }
    return element("g", { "data-m": arrow.event.m }, parts.join(""));
  });
}

function chooseStroke(
  { colour, isReply, end }: Arrow,
  { isDense }: Layout,
): Attributes {
  return {
    stroke: colour,
    "stroke-width": isDense ? DENSE_SIZES.stroke : NORMAL_SIZES.stroke,
    fill: "none",
    "stroke-dasharray": isReply ? REPLY_DASH_PATTERN : undefined,
    "marker-end": end === "recv" ? toArrowheadUrl(colour) : undefined,
  };
}

function drawTooltip({ event, end, lossReason }: Arrow): string {
  const { t: sentMs, m: messageNumber, src, dest, body } = event;
  let summary = `${sentMs} ms: message ${messageNumber} ${src} to ${dest}`;
  if (end === "lost") summary += `, lost: ${lossReason}`;
  if (end === "in-flight") summary += ", on its way";
  return title(`${summary}\n${stringifyExact(body)}`);
}

/** Draws a node's message to itself as a curve, without a label or a cross. */
function drawSelfMessage(arrow: Arrow, style: Attributes): string {
  const { fromX: x, event } = arrow;
  const top = round(arrow.fromY);
  const bottom = round(arrow.toY);
  const left = x - SELF_MESSAGE_BULGE;
  const d = `M${x} ${top}C${left} ${top} ${left} ${bottom} ${x} ${bottom}`;
  const attributes = { d, ...style, "data-m": event.m };
  return element("path", attributes, drawTooltip(arrow));
}

function findTip(arrow: Arrow): Point {
  const { fromX, toX, fromY, toY, end } = arrow;
  const fraction = measureProgress(arrow);
  const descent = end === "in-flight"
    ? IN_FLIGHT_ARROW.descent
    : (toY - fromY) * fraction;
  return { x: round(fromX + (toX - fromX) * fraction), y: fromY + descent };
}

/**
 * Returns the fraction of the distance to its receiver that an arrow covers.
 */
function measureProgress({ fromX, toX, end, lossReason }: Arrow): number {
  if (end === "in-flight") return IN_FLIGHT_ARROW.fraction;
  const reachesLane = end === "recv" || ABSENT_RECEIVER_REASONS.has(lossReason);
  if (reachesLane) return 1;
  const { gap, minFraction } = LOST_ARROW;
  return Math.max(minFraction, 1 - gap / Math.abs(toX - fromX));
}

/**
 * Places a label near the start of its arrow, or further along to avoid
 * overlapping another label. It moves by half its width at a time, and accepts an
 * overlap once it is within its own width of the receiver's lane.
 */
function placeLabel(arrow: Arrow, placed: readonly LabelBox[]): LabelBox {
  const arrowWidth = Math.abs(arrow.toX - arrow.fromX);
  let distance = pointsRight(arrow) ? LABEL_DISTANCE : LEFT_LABEL_DISTANCE;
  while (true) {
    const box = placeLabelAt(distance, arrow);
    const isFree = !placed.some((other) => boxesOverlap(box, other));
    // One width is the label itself, and the other is its clearance from the lane.
    const hasRoomToMove = distance + 2 * box.width < arrowWidth;
    const isEmpty = box.width === 0;
    if (isFree || isEmpty || !hasRoomToMove) return box;
    distance += box.width / 2;
  }
}

/** Places a label above its arrow, at a horizontal distance from the sender. */
function placeLabelAt(distance: number, arrow: Arrow): LabelBox {
  const { fromX, toX, fromY, toY, label } = arrow;
  const width = estimateTextWidth(label.length, LABEL_FONT_SIZE);
  const slope = (toY - fromY) / Math.abs(toX - fromX);
  const y = fromY + slope * distance - LABEL_LIFT;
  if (pointsRight(arrow)) {
    const left = fromX + distance;
    return { x: left, y, left, width };
  }
  const right = Math.max(fromX - distance, MIN_LABEL_X + width);
  return { x: right, y, left: right - width, width };
}

function boxesOverlap(a: LabelBox, b: LabelBox): boolean {
  const overlapsVertically = Math.abs(a.y - b.y) < LABEL_FONT_SIZE;
  const overlapsHorizontally = a.left < b.left + b.width &&
    b.left < a.left + a.width;
  return overlapsVertically && overlapsHorizontally;
}

function drawLabel(arrow: Arrow, { x, y }: Point): string {
  return element("text", {
    x: round(x),
    y: round(y),
    "font-size": LABEL_FONT_SIZE,
    fill: arrow.colour,
    "text-anchor": pointsRight(arrow) ? undefined : "end",
    ...halo({ width: LABEL_HALO_WIDTH }),
  }, escapeXml(arrow.label));
}

function pointsRight({ fromX, toX }: Arrow): boolean {
  return toX > fromX;
}
