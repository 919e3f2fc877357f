/**
 * The data that the network's canvas is painted from, and helpers that paint
 * basic shapes.
 */
import type { Cut, Ended, Frame } from "../../frame.ts";
import type { MessageTypes, Palette } from "../colours.ts";
import { FULL_TURN, type Point } from "../geometry.ts";
import type { Layout } from "../layout.ts";

/** Everything that the canvas shows at one moment. */
export interface Picture {
  frame: Frame;
  /**
   * The simulated time to show, in ms. It is at most the time of the frame's
   * next event.
   */
  shownMs: number;
  layout: Layout;
  /** The number of device pixels per px. */
  scale: number;
  palette: Palette;
  types: MessageTypes;
  /** The number of the selected or hovered message. */
  marked: number | undefined;
  /** The selected link. */
  link: Cut | undefined;
  /** Callbacks that ended recently. `left` falls from 1 to 0 while they fade. */
  flashes: readonly { ended: Ended; left: number }[];
  /** Messages that were lost recently. */
  lost: readonly { at: Point; left: number }[];
}

export type Context = OffscreenCanvasRenderingContext2D;

/** The style of a line. Without dashes, it is solid. */
export interface Pen {
  colour: string;
  width: number;
  dashes?: number[];
}

/** The two ends of a straight line. */
export type Line = readonly [Point, Point];

/** Sets the style of the following strokes. */
export function setPen(
  ctx: Context,
  { colour, width, dashes = [] }: Pen,
): void {
  ctx.strokeStyle = colour;
  ctx.lineWidth = width;
  ctx.setLineDash(dashes);
}

/** Draws straight lines with one pen. */
export function strokeLines(
  ctx: Context,
  lines: readonly Line[],
  pen: Pen,
): void {
  setPen(ctx, pen);
  ctx.beginPath();
  for (const [from, to] of lines) {
    ctx.moveTo(from.x, from.y);
    ctx.lineTo(to.x, to.y);
  }
  ctx.stroke();
}

/** Draws the outline of a circle. */
export function strokeCircle(
  ctx: Context,
  { x, y }: Point,
  radius: number,
  pen: Pen,
): void {
  setPen(ctx, pen);
  ctx.beginPath();
  ctx.arc(x, y, radius, 0, FULL_TURN);
  ctx.stroke();
}

/** Draws a filled circle. */
export function fillCircle(
  ctx: Context,
  { x, y }: Point,
  radius: number,
  colour: string,
): void {
  ctx.fillStyle = colour;
  ctx.beginPath();
  ctx.arc(x, y, radius, 0, FULL_TURN);
  ctx.fill();
}

/**
 * Returns the opacity of a fading mark, given the part of its time that is
 * `left`. It stays opaque for the first third of its time.
 */
export function fadingOpacity(left: number): number {
  return Math.min(1, left * 1.5);
}
