/**
 * Paints a node and the rings around it. Each ring shows the time left on a
 * timer or on a "callback", which waits for the reply to an RPC.
 */
import type { NodeView, Timer, Waiting } from "../../frame.ts";
import { type Palette, termColours } from "../colours.ts";
import { clamp, FULL_TURN, type Point } from "../geometry.ts";
import { MIN_RING_ROOM } from "../layout.ts";
import {
  type Context,
  fillCircle,
  type Pen,
  type Picture,
  setPen,
  strokeCircle,
} from "./picture.ts";

/** The maximum "pitch", or distance between two rings, for callbacks, in px. */
export const CALLBACK_PITCH = 4.5;
/** The maximum pitch for timers, in px. */
export const TIMER_PITCH = 8;
/**
 * The width taken by the "crown", the ring that marks a leader, in px. The
 * other rings go around it.
 */
export const CROWN = 5;
/** The gap between a node and its first ring, in px. */
const RING_GAP = 3;
/** The space that stays empty around the last ring, in px. */
const OUTER_GAP = 2;
/** The shares of their pitch that the rings of timers and callbacks fill. */
const TIMER_FILL = 0.7;
const CALLBACK_FILL = 0.66;

/** The thinnest ring that is still visible, in px. */
const MIN_RING_WIDTH = 0.4;

/** The outline of a candidate, or of a node that is off: dash and gap, in px. */
const DASHES = [4, 4];

/** The angle of the top of a circle, at which rings start. */
const TOP = -Math.PI / 2;

/** The band around a node in which its rings are painted. */
interface Band {
  centre: Point;
  innerRadius: number;
  width: number;
}

/**
 * Paints a node's disc, and around it either its timers or its callbacks.
 */
export function paintNode(
  ctx: Context,
  picture: Picture,
  node: NodeView,
): void {
  const { layout: { places, nodeRadius, ringRoom }, palette } = picture;
  const centre = places.get(node.id);
  if (centre === undefined) return;
  const { fill, pen, hasCrown } = nodeStyle(node, palette);
  const crown = hasCrown ? CROWN : 0;
  const band = {
    centre,
    innerRadius: nodeRadius + crown + RING_GAP,
    width: Math.max(MIN_RING_ROOM, ringRoom - crown),
  };
  // Cover the links behind the node's rings.
  const usedWidth = node.timers === undefined
    ? Math.min(ringRoom, CALLBACK_PITCH * node.pending)
    : TIMER_PITCH * node.timers.length + OUTER_GAP;
  fillCircle(ctx, centre, band.innerRadius + usedWidth, palette.background);
  fillCircle(ctx, centre, nodeRadius, fill);
  strokeCircle(ctx, centre, nodeRadius, pen);
  if (hasCrown) {
    strokeCircle(ctx, centre, nodeRadius + CROWN, { colour: fill, width: 2 });
  }
  if (node.timers) paintTimers(ctx, picture, band, node.timers);
  else paintCallbacks(ctx, picture, band, node.waiting);
}

/**
 * Returns the style of a node's disc. A running node with a role or a term has
 * the colours of its term.
 */
function nodeStyle(
  { state, term, role }: NodeView,
  palette: Palette,
): { fill: string; pen: Pen; hasCrown: boolean } {
  const isOff = state === "down" || state === "starting" || state === "joining";
  const isCandidate = role?.endsWith("candidate"); // includes "pre-candidate"
  const dashes = isOff || isCandidate ? DASHES : [];
  const plainFill = palette.disc[state];
  if (isOff || (term === undefined && role === undefined)) {
    const colour = state === "down" ? palette.error : palette.soft;
    const pen = { colour, width: 1.5, dashes };
    return { fill: plainFill, pen, hasCrown: false };
  }
  // A role without a term gets the colours of the first term.
  const { strong, pale } = termColours(term ?? 1, palette);
  if (role === "leader") {
    return { fill: strong, pen: { colour: strong, width: 3 }, hasCrown: true };
  }
  const pen = { colour: strong, width: 1.5, dashes };
  return { fill: state === "up" ? pale : plainFill, pen, hasCrown: false };
}

/**
 * Returns the angle at which a timer's ring ends. The ring shrinks towards the
 * top as the time runs out.
 */
function endAngle({ sinceMs, untilMs }: Timer, nowMs: number): number {
  const durationMs = untilMs - sinceMs;
  const left = durationMs <= 0 ? 0 : (untilMs - nowMs) / durationMs;
  return TOP + FULL_TURN * clamp(left, 0, 1);
}

/** Paints a thick ring on a grey track for each timer. */
function paintTimers(
  ctx: Context,
  { palette, shownMs }: Picture,
  { centre, innerRadius, width: bandWidth }: Band,
  timers: readonly Timer[],
): void {
  const pitch = Math.min(TIMER_PITCH, bandWidth / timers.length);
  const width = pitch * TIMER_FILL;
  for (const [index, timer] of timers.entries()) {
    const radius = innerRadius + pitch * (index + 0.5);
    strokeCircle(ctx, centre, radius, { colour: palette.line, width });
    ctx.strokeStyle = timer.isRequest ? palette.waiting : palette.timer;
    ctx.beginPath();
    ctx.arc(centre.x, centre.y, radius, TOP, endAngle(timer, shownMs));
    ctx.stroke();
  }
}

/** Paints a thin ring for each of the given callbacks. */
function paintCallbacks(
  ctx: Context,
  { palette, shownMs }: Picture,
  { centre: { x, y }, innerRadius, width }: Band,
  callbacks: readonly Waiting[],
): void {
  const pitch = Math.min(
    CALLBACK_PITCH,
    (width - OUTER_GAP) / callbacks.length,
  );
  setPen(ctx, {
    colour: palette.waiting,
    width: Math.max(MIN_RING_WIDTH, pitch * CALLBACK_FILL),
  });
  ctx.beginPath();
  for (const [index, callback] of callbacks.entries()) {
    const radius = innerRadius + pitch * (index + 0.5);
    ctx.moveTo(x, y - radius);
    ctx.arc(x, y, radius, TOP, endAngle(callback, shownMs));
  }
  ctx.stroke();
}
