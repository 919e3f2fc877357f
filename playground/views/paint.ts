/** Paints the moving parts of the network. */
import type { Cut, Ended, Flying, Frame, NodeView, Timer } from "../frame.ts";
import { colourOf, type Palette, termColours, type Types } from "./colours.ts";
import { type Link, linksOf } from "./links.ts";
import type { Point } from "./geometry.ts";
import { GAP, type Layout } from "./layout.ts";
import { DOT, messagePosition } from "./message_place.ts";

/** The data of a picture. */
export interface Picture {
  frame: Frame;
  /** The simulated time, in ms, at most that of the frame's next event. */
  shownMs: number;
  layout: Layout;
  /** The number of device pixels per px. */
  scale: number;
  palette: Palette;
  types: Types;
  /** The selected or hovered message. */
  marked: number | undefined;
  /** The selected link. */
  link: Cut | undefined;
  /** Callbacks that ended recently. `left` falls from 1 to 0 while they fade. */
  flashes: readonly { ended: Ended; left: number }[];
  /** Messages that were lost recently. */
  lost: readonly { at: Point; left: number }[];
}

/** The maximum distance between the rings of callbacks, and of timers, in px. */
export const PITCH = 4.5;
export const TIMER = 8;
/** The space of the ring that marks a leader, in px. Other rings are around it. */
export const CROWN = 5;

/** Paints a picture. */
export function paint(
  ctx: OffscreenCanvasRenderingContext2D,
  picture: Picture,
): void {
  const { layout, scale } = picture;
  const width = Math.round(layout.width * scale);
  const height = Math.round(layout.height * scale);
  const { canvas } = ctx;
  if (canvas.width !== width || canvas.height !== height) {
    Object.assign(canvas, { width, height });
  }
  ctx.setTransform(scale, 0, 0, scale, 0, 0);
  ctx.clearRect(0, 0, layout.width, layout.height);
  ctx.lineCap = "round";
  paintLinks(ctx, picture);
  const flying = flyingIn(picture);
  const behind = new Set(flying.filter((one) => isBehind(one, picture)));
  paintFlying(ctx, picture, [...behind]);
  for (const node of picture.frame.nodes) paintNode(ctx, picture, node);
  paintFlashes(ctx, picture);
  paintFlying(ctx, picture, flying.filter((one) => !behind.has(one)));
  ctx.strokeStyle = picture.palette.cut;
  ctx.lineWidth = 3;
  for (const { at, left } of picture.lost) {
    ctx.globalAlpha = Math.min(1, left * 1.5);
    cross(ctx, at, 6);
  }
  ctx.globalAlpha = 1;
}

function paintLinks(
  ctx: OffscreenCanvasRenderingContext2D,
  { frame, layout, palette, link }: Picture,
): void {
  const { places, areas } = layout;
  const line = (src: string, dest: string) => {
    const [from, to] = [places.get(src), places.get(dest)];
    if (from === undefined || to === undefined) return;
    ctx.moveTo(from.x, from.y);
    ctx.lineTo(to.x, to.y);
  };
  if (link !== undefined) {
    ctx.strokeStyle = palette.mark;
    ctx.lineWidth = 4;
    ctx.beginPath();
    line(link.src, link.dest);
    ctx.stroke();
  }
  ctx.strokeStyle = palette.soft;
  ctx.lineWidth = 2;
  ctx.setLineDash([4, 8]);
  for (const { x } of areas.slice(1)) {
    ctx.beginPath();
    ctx.moveTo(x - GAP / 2, 8);
    ctx.lineTo(x - GAP / 2, layout.height - 8);
    ctx.stroke();
  }
  ctx.strokeStyle = palette.line;
  ctx.lineWidth = 1.25;
  // To a client or a service, only while a message is on its way.
  ctx.setLineDash([2, 5]);
  ctx.beginPath();
  for (const { src, dest } of frame.flying) {
    if (
      [...frame.clients, ...frame.services].some((id) =>
        id === src || id === dest
      )
    ) {
      line(src, dest);
    }
  }
  ctx.stroke();
  ctx.setLineDash([]);
  const links = linksOf(frame, areas.length > 0);
  const isCut = ({ cut }: Link) => cut.includes(true);
  // A link that is cut one way stays a line.
  const isGone = ({ cut }: Link) => !cut.includes(false);
  ctx.beginPath();
  for (const link of links) if (!isGone(link)) line(link.a, link.b);
  ctx.stroke();
  ctx.strokeStyle = palette.cut;
  ctx.setLineDash([2, 6]);
  ctx.beginPath();
  for (const link of links) if (isGone(link)) line(link.a, link.b);
  ctx.stroke();
  ctx.setLineDash([]);
  ctx.lineWidth = 3;
  for (const { a, b, cut: [there, back] } of links.filter(isCut)) {
    const [from, to] = [places.get(a)!, places.get(b)!];
    // A link that is cut one way has its bar near the receiver.
    const part = there && back ? 0.5 : there ? 0.72 : 0.28;
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const [x, y] = [from.x + dx * part, from.y + dy * part];
    const across = 8 / Math.hypot(dx, dy);
    ctx.beginPath();
    ctx.moveTo(x - dy * across, y + dx * across);
    ctx.lineTo(x + dy * across, y - dx * across);
    ctx.stroke();
  }
}

function cross(
  ctx: OffscreenCanvasRenderingContext2D,
  { x, y }: Point,
  size: number,
): void {
  ctx.beginPath();
  ctx.moveTo(x - size, y - size);
  ctx.lineTo(x + size, y + size);
  ctx.moveTo(x + size, y - size);
  ctx.lineTo(x - size, y + size);
  ctx.stroke();
}

/** Paints a node with the rings of its timers, or of its pending callbacks. */
function paintNode(
  ctx: OffscreenCanvasRenderingContext2D,
  picture: Picture,
  node: NodeView,
): void {
  const { layout, palette } = picture;
  const place = layout.places.get(node.id);
  if (place === undefined) return;
  const { x, y } = place;
  const { nodeRadius } = layout;
  const { state, term, role, timers } = node;
  const isOff = ["down", "starting", "joining"].includes(state);
  const colours = isOff || (term ?? role) === undefined
    ? undefined
    : termColours(term ?? 1, palette.isDark);
  const isLeader = role === "leader" && colours !== undefined;
  ctx.fillStyle = palette.ground;
  ctx.beginPath();
  // Cover the lines behind its rings.
  const rings = timers !== undefined
    ? TIMER * timers.length + 2
    : Math.min(layout.ringRoom, PITCH * node.pending);
  const crown = isLeader ? CROWN : 0;
  ctx.arc(x, y, nodeRadius + 3 + crown + rings, 0, 2 * Math.PI);
  ctx.fill();
  ctx.fillStyle = isLeader
    ? colours.strong
    : state === "up" && colours
    ? colours.pale
    : palette.disc[state];
  ctx.strokeStyle = state === "down"
    ? palette.cut
    : colours?.strong ?? palette.soft;
  ctx.lineWidth = isLeader ? 3 : 1.5;
  ctx.setLineDash(isOff || role?.endsWith("candidate") ? [4, 4] : []);
  ctx.beginPath();
  ctx.arc(x, y, nodeRadius, 0, 2 * Math.PI);
  ctx.fill();
  ctx.stroke();
  ctx.setLineDash([]);
  if (isLeader) {
    ctx.lineWidth = 2;
    ctx.beginPath();
    ctx.arc(x, y, nodeRadius + CROWN, 0, 2 * Math.PI);
    ctx.stroke();
  }
  const around = {
    ...picture,
    layout: {
      ...layout,
      nodeRadius: nodeRadius + crown,
      ringRoom: Math.max(6, layout.ringRoom - crown),
    },
  };
  if (timers !== undefined) paintTimers(ctx, around, place, timers);
  else if (node.left !== undefined) {
    paintHistogram(ctx, around, place, node.left);
  } else paintRings(ctx, around, place, node);
}

/** Returns the remaining part of a time, from 0 to 1. */
function leftOf(
  { sinceMs, untilMs }: { sinceMs: number; untilMs: number },
  nowMs: number,
): number {
  const length = untilMs - sinceMs;
  if (length <= 0) return 0;
  return Math.max(0, Math.min(1, (untilMs - nowMs) / length));
}

/** Paints a thick ring for each timer, which shrinks until it ends. */
function paintTimers(
  ctx: OffscreenCanvasRenderingContext2D,
  { layout, palette, shownMs }: Picture,
  { x, y }: Point,
  timers: readonly Timer[],
): void {
  const pitch = Math.min(TIMER, layout.ringRoom / timers.length);
  timers.forEach((timer, i) => {
    const radius = layout.nodeRadius + 3 + pitch * (i + 0.5);
    ctx.lineWidth = pitch * 0.7;
    ctx.strokeStyle = palette.line;
    ctx.beginPath();
    ctx.arc(x, y, radius, 0, 2 * Math.PI);
    ctx.stroke();
    ctx.strokeStyle = timer.isRequest ? palette.waiting : palette.timer;
    ctx.beginPath();
    const turn = 2 * Math.PI * leftOf(timer, shownMs);
    ctx.arc(x, y, radius, -Math.PI / 2, turn - Math.PI / 2);
    ctx.stroke();
  });
}

/** Paints a thin ring for each pending callback, which shrinks until the deadline. */
function paintRings(
  ctx: OffscreenCanvasRenderingContext2D,
  { layout, palette, shownMs }: Picture,
  { x, y }: Point,
  { waiting }: NodeView,
): void {
  const pitch = pitchOf(layout, waiting.length);
  ctx.strokeStyle = palette.waiting;
  ctx.lineWidth = Math.max(0.4, pitch * 0.66);
  ctx.beginPath();
  waiting.forEach((callback, i) => {
    const radius = layout.nodeRadius + 3 + pitch * (i + 0.5);
    const turn = 2 * Math.PI * leftOf(callback, shownMs);
    ctx.moveTo(x, y - radius);
    ctx.arc(x, y, radius, -Math.PI / 2, turn - Math.PI / 2);
  });
  ctx.stroke();
}

/** Returns the distance between rings. */
function pitchOf({ ringRoom }: Layout, count: number): number {
  return Math.min(PITCH, (ringRoom - 2) / count);
}

/** Paints the remaining time of callbacks as bars around the node. */
function paintHistogram(
  ctx: OffscreenCanvasRenderingContext2D,
  { layout, palette }: Picture,
  { x, y }: Point,
  left: readonly number[],
): void {
  const most = Math.max(1, ...left);
  const base = layout.nodeRadius + 3;
  const room = layout.ringRoom - 2;
  ctx.fillStyle = palette.waiting;
  left.forEach((count, i) => {
    if (count === 0) return;
    const from = -Math.PI / 2 + 2 * Math.PI * i / left.length;
    const to = from + 2 * Math.PI / left.length * 0.82;
    const radius = base + Math.max(1.5, room * count / most);
    ctx.beginPath();
    ctx.arc(x, y, radius, from, to);
    ctx.arc(x, y, base, to, from, true);
    ctx.fill();
  });
}

/** Paints fading rings in the colours of the callbacks' results. */
function paintFlashes(
  ctx: OffscreenCanvasRenderingContext2D,
  { flashes, layout, palette, frame }: Picture,
): void {
  const hasRings = new Set(
    frame.nodes.filter(({ timers }) => timers === undefined)
      .map(({ id }) => id),
  );
  for (const { ended: { node, how }, left } of flashes) {
    if (!hasRings.has(node)) continue;
    const place = layout.places.get(node);
    if (place === undefined) continue;
    ctx.globalAlpha = Math.min(1, left * 1.5);
    ctx.strokeStyle = palette.how[how];
    ctx.lineWidth = 3;
    ctx.beginPath();
    ctx.arc(place.x, place.y, layout.nodeRadius + 2.5, 0, 2 * Math.PI);
    ctx.stroke();
  }
  ctx.globalAlpha = 1;
}

/** Images of dots. Copying an image is much faster than drawing a circle. */
const dots = new Map<string, ImageBitmap>();

function dotOf(
  colour: string,
  ground: string,
  isReply: boolean,
  isSquare: boolean,
  scale: number,
): ImageBitmap {
  const key = `${colour} ${ground} ${isReply} ${isSquare} ${scale}`;
  const known = dots.get(key);
  if (known !== undefined) return known;
  const size = Math.ceil(2 * (DOT + 2) * scale);
  const canvas = new OffscreenCanvas(size, size);
  const ctx = canvas.getContext("2d")!;
  ctx.scale(scale, scale);
  ctx.beginPath();
  if (isSquare) ctx.rect(3, 3, 2 * DOT - 2, 2 * DOT - 2);
  else ctx.arc(DOT + 2, DOT + 2, DOT, 0, 2 * Math.PI);
  ctx.fillStyle = isReply ? ground : colour; // replies are hollow
  ctx.fill();
  if (isReply) {
    ctx.strokeStyle = colour;
    ctx.lineWidth = 2;
    ctx.stroke();
  }
  const dot = canvas.transferToImageBitmap();
  dots.set(key, dot);
  return dot;
}

/** A message with its position. */
interface Placed {
  message: Flying;
  at: Point;
}

function flyingIn({ frame, shownMs, layout }: Picture): Placed[] {
  return frame.flying.flatMap((message) => {
    const at = messagePosition(message, shownMs, layout);
    return at === undefined ? [] : [{ message, at }];
  });
}

/** Whether a message passes a node between its sender and its receiver. It must not cover the node's name. */
function isBehind(
  { message: { src, dest }, at }: Placed,
  { frame, layout: { places, nodeRadius } }: Picture,
): boolean {
  return frame.nodes.some(({ id }) => {
    const node = places.get(id);
    return id !== src && id !== dest && node !== undefined &&
      Math.hypot(node.x - at.x, node.y - at.y) < nodeRadius + DOT;
  });
}

/** Returns how visible a message is that will be lost: it never seems to arrive. */
function fadingAt({ sentMs, arrivesMs }: Flying, nowMs: number): number {
  const part = (nowMs - sentMs) / Math.max(1, arrivesMs - sentMs);
  return 0.5 - 0.4 * Math.max(0, Math.min(1, part));
}

function paintFlying(
  ctx: OffscreenCanvasRenderingContext2D,
  picture: Picture,
  flying: readonly Placed[],
): void {
  const { frame, scale, palette, types, marked } = picture;
  // Copying an image to whole pixels is twice as fast.
  const whole = (px: number) => Math.round(px * scale) / scale;
  // Where terms have colours, types have none.
  const hasTerms = frame.nodes.some(({ term }) => term !== undefined);
  for (const { message, at } of flying) {
    const { src, dest, error } = message;
    // As the boxes of clients, so that it doesn't seem to come from a node on its way.
    const isSquare = frame.clients.includes(src) ||
      frame.clients.includes(dest);
    const term = message.term ??
      (hasTerms && !isSquare
        ? frame.nodes.find(({ id }) => id === src)?.term
        : undefined);
    const colour = error
      ? palette.cut
      : isSquare || hasTerms && term === undefined
      ? palette.soft
      : colourOf({ type: message.type, term }, types, palette);
    const dot = dotOf(colour, palette.ground, message.isReply, isSquare, scale);
    const size = dot.width / scale;
    ctx.globalAlpha = message.isCut ? fadingAt(message, picture.shownMs) : 1;
    ctx.drawImage(
      dot,
      whole(at.x - DOT - 2),
      whole(at.y - DOT - 2),
      size,
      size,
    );
    ctx.globalAlpha = 1;
    if (message.m !== marked) continue;
    ctx.strokeStyle = palette.mark;
    ctx.lineWidth = 2.5;
    ctx.beginPath();
    ctx.arc(at.x, at.y, DOT + 5, 0, 2 * Math.PI);
    ctx.stroke();
  }
}
