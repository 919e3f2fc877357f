/** The positions of messages in the picture. */
import type { Flying, Frame } from "../frame.ts";
import { GROUP_GAP } from "./around_nodes.ts";
import {
  clamp,
  distanceBetween,
  mix,
  onTheWay,
  type Point,
  towards,
} from "./geometry.ts";
import type { Layout } from "./layout.ts";

/** The radius of a message's dot, in px. */
export const DOT_RADIUS = 5.5;
/** Half the size of a client or service, in px. */
const BOX_RADIUS = 11;
/** Matches the id of a node, such as "n0", but not of a client or service. */
const NODE_ID = /^n\d/;
/**
 * When looking for a message at the pointer, its earlier places are tried at
 * these fractions of the look-back time.
 */
const LOOK_BACK_FRACTIONS = [0, 0.25, 0.5, 0.75, 1];

/**
 * Returns the position of a message at the time `shownMs`, or `undefined` if
 * its sender or receiver is not in the picture.
 */
export function messagePosition(
  message: Flying,
  shownMs: number,
  { places, nodeRadius, areas }: Layout,
): Point | undefined {
  const { src, dest, isCut } = message;
  const sender = places.get(src);
  const receiver = places.get(dest);
  if (sender === undefined || receiver === undefined) return undefined;
  // The message travels from edge to edge, so that it doesn't cover any name.
  const radius = (id: string) =>
    (NODE_ID.test(id) ? nodeRadius : BOX_RADIUS) + DOT_RADIUS;
  const from = src === dest ? sender : towards(sender, receiver, radius(src));
  const to = src === dest ? from : towards(receiver, sender, radius(dest));
  const covered = coveredFraction(message, shownMs);
  // A message that will be lost gets no farther than the border of its group.
  const border = isCut ? borderOn(from, to, areas) : undefined;
  return onTheWay(from, to, covered * (border ?? 1));
}

/** Returns the fraction of its way that a message has covered at a time. */
function coveredFraction(
  { sentMs, arrivesMs, delayed }: Flying,
  atMs: number,
): number {
  // A delayed message goes on from where it was.
  const start = delayed ?? { atMs: sentMs, part: 0 };
  const durationMs = arrivesMs - start.atMs;
  const elapsed = durationMs <= 0 ? 1 : (atMs - start.atMs) / durationMs;
  return mix(start.part, 1, clamp(elapsed, 0, 1));
}

/**
 * Returns the fraction of the way from `from` to `to` at which it first crosses
 * a border between groups, or `undefined` if it crosses none.
 */
export function borderOn(
  from: Point,
  to: Point,
  areas: Layout["areas"],
): number | undefined {
  // The groups' areas lie side by side, with a border in the middle of each gap.
  const borderXs = areas.slice(1).map(({ x }) => x - GROUP_GAP / 2);
  const crossings = borderXs
    .map((x) => (x - from.x) / (to.x - from.x))
    .filter((fraction) => 0 < fraction && fraction < 1);
  return crossings.length > 0 ? Math.min(...crossings) : undefined;
}

/**
 * Returns the nearest message to a position, if one is less than `reach` px
 * away.
 *
 * @param lookBackMs Places that a message had within this time
 * count too, because users aim where they last saw it.
 */
export function messageAt(
  place: Point,
  reach: number,
  { frame, shownMs, layout }: {
    frame: Frame;
    shownMs: number;
    layout: Layout;
  },
  lookBackMs: number = 0,
): Flying | undefined {
  let nearest: Flying | undefined;
  let nearestDistance = reach;
  const timesMs = lookBackMs > 0
    ? LOOK_BACK_FRACTIONS.map((fraction) => shownMs - fraction * lookBackMs)
    : [shownMs];
  for (const message of frame.flying) {
    for (const atMs of timesMs) {
      const position = messagePosition(message, atMs, layout);
      if (position === undefined) continue;
      const distance = distanceBetween(position, place);
      if (distance < nearestDistance) {
        nearest = message;
        nearestDistance = distance;
      }
    }
  }
  return nearest;
}
