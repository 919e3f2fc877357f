/**
 * Paints "piles". A node has rings for only a few of its callbacks, and the
 * others form a pile: a pale disc around the rings, which grows with their
 * number.
 */
import { MAX_RINGS, type NodeView } from "../../frame.ts";
import { FULL_TURN } from "../geometry.ts";
import type { Context, Picture } from "./picture.ts";

/** Links and labels show through a pile. */
export const PILE_OPACITY = 0.25;
/**
 * The growth of a pile's radius each time the callbacks double, relative to the
 * radius of the rings. At this rate, thousands still fit on a phone.
 */
const GROWTH = 0.3;
/** The width that even the smallest pile has around the rings, in px. */
const MIN_WIDTH = 6;

/** Whether a node's rings show callbacks, and it has more callbacks than rings. */
export function hasPile({ timers, pending }: NodeView): boolean {
  return timers === undefined && pending > MAX_RINGS;
}

/** Paints all piles as one shape, so that they are no darker where they overlap. */
export function paintPiles(
  ctx: Context,
  { frame, layout: { places, nodeRadius, ringRoom }, palette }: Picture,
): void {
  ctx.beginPath();
  for (const { id, pending } of frame.nodes.filter(hasPile)) {
    const centre = places.get(id);
    if (centre === undefined) continue;
    const doublings = Math.log2(pending / MAX_RINGS);
    const radius = MIN_WIDTH +
      (nodeRadius + ringRoom) * (1 + GROWTH * doublings);
    ctx.moveTo(centre.x + radius, centre.y);
    ctx.arc(centre.x, centre.y, radius, 0, FULL_TURN);
  }
  ctx.fillStyle = palette.waiting;
  ctx.globalAlpha = PILE_OPACITY;
  ctx.fill();
  ctx.globalAlpha = 1;
}
