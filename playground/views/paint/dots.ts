/** Paints the messages that are on their way. */
import { getOrInsert } from "../../../lib/util/get_or_insert.ts";
import type { Flying } from "../../frame.ts";
import { termColours, typeColour } from "../colours.ts";
import { clamp, distanceBetween, FULL_TURN, type Point } from "../geometry.ts";
import { DOT_RADIUS, messagePosition } from "../message_place.ts";
import { type Context, type Picture, setPen, strokeCircle } from "./picture.ts";

/** The distance from the centre of a dot's image to its edge, in px. It has room for an outline. */
const IMAGE_RADIUS = DOT_RADIUS + 2;

/** The circle around the marked message, in px. */
const MARK = { radius: DOT_RADIUS + 5, width: 2.5 };

/** The circle around a message that a report blames, in px. */
const BLAME = { radius: DOT_RADIUS + 9, width: 2.5 };

/** A message with its position. */
interface PlacedMessage {
  message: Flying;
  at: Point;
}

/** The look of a message. */
interface Dot {
  colour: string;
  /** The colour inside a reply, which is hollow. `undefined` for a request. */
  inside: string | undefined;
  /**
   * Whether the message is from or to a client. Such messages are square, like
   * the clients' boxes, so that they don't seem to come from a node that they
   * pass.
   */
  isSquare: boolean;
}

/**
 * Returns the messages' positions. A message that passes over a third node goes
 * behind that node, so that the node's name stays readable.
 */
export function placeMessages(
  { frame, shownMs, layout }: Picture,
): { behindNodes: PlacedMessage[]; inFront: PlacedMessage[] } {
  const behindNodes: PlacedMessage[] = [];
  const inFront: PlacedMessage[] = [];
  for (const message of frame.flying) {
    const at = messagePosition(message, shownMs, layout);
    if (at === undefined) continue;
    const passesNode = frame.nodes.some(({ id }) => {
      if (id === message.src || id === message.dest) return false;
      const node = layout.places.get(id);
      if (node === undefined) return false;
      return distanceBetween(node, at) < layout.nodeRadius + DOT_RADIUS;
    });
    (passesNode ? behindNodes : inFront).push({ message, at });
  }
  return { behindNodes, inFront };
}

/** Paints a dot for each message, and circles around the marked message and the blamed ones. */
export function paintMessages(
  ctx: Context,
  picture: Picture,
  messages: readonly PlacedMessage[],
): void {
  const { frame, scale, palette, marked, shownMs } = picture;
  // Round an image's corner to whole device pixels, where copying is twice as fast.
  const corner = (px: number) =>
    Math.round((px - IMAGE_RADIUS) * scale) / scale;
  const hasTerms = frame.nodes.some(({ term }) => term !== undefined);
  for (const { message, at } of messages) {
    const involvesClient = frame.clients.includes(message.src) ||
      frame.clients.includes(message.dest);
    const colour = dotColour(message, picture, { involvesClient, hasTerms });
    const inside = message.isReply ? palette.background : undefined;
    const image = dotImage({ colour, inside, isSquare: involvesClient }, scale);
    const size = image.width / scale;
    ctx.globalAlpha = message.isCut ? doomedOpacity(message, shownMs) : 1;
    ctx.drawImage(image, corner(at.x), corner(at.y), size, size);
    ctx.globalAlpha = 1;
    if (frame.recorded?.blamed.some(({ m }) => m === message.m)) {
      const pen = { colour: palette.error, width: BLAME.width };
      strokeCircle(ctx, at, BLAME.radius, pen);
    }
    if (message.m === marked) {
      const pen = { colour: palette.mark, width: MARK.width };
      strokeCircle(ctx, at, MARK.radius, pen);
    }
  }
}

/**
 * Returns a message's colour. Errors and the clients' messages each have a fixed
 * colour. Others are coloured by term if the nodes have Raft terms, and
 * otherwise by type.
 */
function dotColour(
  { type, term, src, error }: Flying,
  { frame, palette, types }: Picture,
  { involvesClient, hasTerms }: { involvesClient: boolean; hasTerms: boolean },
): string {
  if (error) return palette.error;
  if (involvesClient) return palette.soft;
  if (!hasTerms) return typeColour(type, types, palette);
  const shownTerm = term ?? frame.nodes.find(({ id }) => id === src)?.term;
  if (shownTerm === undefined) return palette.soft;
  return termColours(shownTerm, palette).strong;
}

/**
 * Returns the opacity of a message that will be lost. It fades from 0.5 to 0.1,
 * so that the message never seems to arrive.
 */
function doomedOpacity({ sentMs, arrivesMs }: Flying, nowMs: number): number {
  const part = (nowMs - sentMs) / Math.max(1, arrivesMs - sentMs);
  return 0.5 - 0.4 * clamp(part, 0, 1);
}

/**
 * A cache of the dots' images. Copying an image is much faster than drawing a
 * circle.
 */
const images = new Map<string, ImageBitmap>();

function dotImage(dot: Dot, scale: number): ImageBitmap {
  const key = `${dot.colour} ${dot.inside} ${dot.isSquare} ${scale}`;
  return getOrInsert(images, key, () => drawDot(dot, scale));
}

function drawDot(
  { colour, inside, isSquare }: Dot,
  scale: number,
): ImageBitmap {
  const size = Math.ceil(2 * IMAGE_RADIUS * scale);
  const canvas = new OffscreenCanvas(size, size);
  const ctx = canvas.getContext("2d");
  if (ctx === null) throw new Error("The browser can't paint on a canvas");
  ctx.scale(scale, scale);
  ctx.beginPath();
  // The square is centred, and 2 px narrower than the circle so that both look
  // equally large.
  const side = 2 * DOT_RADIUS - 2;
  const inset = IMAGE_RADIUS - side / 2;
  if (isSquare) ctx.rect(inset, inset, side, side);
  else ctx.arc(IMAGE_RADIUS, IMAGE_RADIUS, DOT_RADIUS, 0, FULL_TURN);
  ctx.fillStyle = inside ?? colour;
  ctx.fill();
  if (inside !== undefined) {
    setPen(ctx, { colour, width: 2 });
    ctx.stroke();
  }
  return canvas.transferToImageBitmap();
}
