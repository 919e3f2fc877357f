/** Paints the moving parts of the network, from back to front. */
import { paintMessages, placeMessages } from "./paint/dots.ts";
import { paintLinks } from "./paint/lines.ts";
import { paintNode } from "./paint/nodes.ts";
import { paintPiles } from "./paint/piles.ts";
import {
  type Context,
  fadingOpacity,
  Picture,
  strokeCircle,
  strokeLines,
} from "./paint/picture.ts";

export type { Picture };

/** Half the size of the cross at a lost message, in px. */
const CROSS = 6;

/** Replaces the contents of the canvas with a picture. */
export function paint(ctx: Context, picture: Picture): void {
  clear(ctx, picture);
  const { behindNodes, inFront } = placeMessages(picture);
  paintLinks(ctx, picture);
  paintPiles(ctx, picture);
  paintMessages(ctx, picture, behindNodes);
  for (const node of picture.frame.nodes) paintNode(ctx, picture, node);
  paintFlashes(ctx, picture);
  paintMessages(ctx, picture, inFront);
  paintLosses(ctx, picture);
}

/** Gives the canvas the picture's size, and clears it. */
function clear(ctx: Context, { layout, scale }: Picture): void {
  const width = Math.round(layout.width * scale);
  const height = Math.round(layout.height * scale);
  const { canvas } = ctx;
  if (canvas.width !== width || canvas.height !== height) {
    Object.assign(canvas, { width, height });
  }
  ctx.setTransform(scale, 0, 0, scale, 0, 0);
  ctx.clearRect(0, 0, layout.width, layout.height);
  ctx.lineCap = "round";
}

/**
 * Paints a fading ring for each RPC that has just ended, in the colour of its
 * outcome. Nodes that show timers get no such rings.
 */
function paintFlashes(
  ctx: Context,
  { flashes, layout, palette, frame }: Picture,
): void {
  const showsCallbacks = new Set(
    frame.nodes.filter(({ timers }) => timers === undefined)
      .map(({ id }) => id),
  );
  for (const { ended: { node, how }, left } of flashes) {
    const place = layout.places.get(node);
    if (place === undefined || !showsCallbacks.has(node)) continue;
    ctx.globalAlpha = fadingOpacity(left);
    const pen = { colour: palette.rpcOutcome[how], width: 3 };
    strokeCircle(ctx, place, layout.nodeRadius + 2.5, pen);
  }
  ctx.globalAlpha = 1;
}

/** Paints a fading cross where each message was lost. */
function paintLosses(ctx: Context, { lost, palette }: Picture): void {
  for (const { at: { x, y }, left } of lost) {
    ctx.globalAlpha = fadingOpacity(left);
    strokeLines(ctx, [
      [{ x: x - CROSS, y: y - CROSS }, { x: x + CROSS, y: y + CROSS }],
      [{ x: x + CROSS, y: y - CROSS }, { x: x - CROSS, y: y + CROSS }],
    ], { colour: palette.error, width: 3 });
  }
  ctx.globalAlpha = 1;
}
