/** The positions of messages in the picture. */
import type { Flying, Frame } from "../frame.ts";
import { onTheWay, type Point, towards } from "./geometry.ts";
import { GAP, type Layout } from "./layout.ts";

/** The radius of a message's dot, in px. */
export const DOT = 5.5;
/** Half the size of a client or service. */
const BOX = 11;

/** Returns the position of a message. */
export function messagePosition(
  { src, dest, sentMs, arrivesMs, delayed, isCut }: Flying,
  shownMs: number,
  { places, nodeRadius, areas }: Layout,
): Point | undefined {
  const centre = places.get(src);
  const end = places.get(dest);
  if (centre === undefined || end === undefined) return undefined;
  // From edge to edge, so that it doesn't cover names.
  const away = (id: string) => (/^n\d/.test(id) ? nodeRadius : BOX) + DOT;
  const from = src === dest ? centre : towards(centre, end, away(src));
  const to = src === dest ? from : towards(end, centre, away(dest));
  // A delayed message goes on from where it was.
  const { atMs, part: start } = delayed ?? { atMs: sentMs, part: 0 };
  const length = arrivesMs - atMs;
  const part = length <= 0 ? 1 : (shownMs - atMs) / length;
  const covered = start + (1 - start) * Math.max(0, Math.min(1, part));
  // One that will be lost gets no farther than the border of its group.
  const last = isCut ? borderOn(from, to, areas) ?? 1 : 1;
  return onTheWay(from, to, covered * last);
}

/** Returns the part of a way at which it first leaves a group; `undefined` if it doesn't. */
export function borderOn(
  from: Point,
  to: Point,
  areas: Layout["areas"],
): number | undefined {
  return areas.slice(1)
    .map(({ x }) => (x - GAP / 2 - from.x) / (to.x - from.x))
    .filter((part) => 0 < part && part < 1)
    .sort((a, b) => a - b)[0];
}

/**
 * Returns the nearest message to a position, if one is less than `reach` px away.
 *
 * @param agoMs The time for which an earlier place of a message counts, too: people aim where they have seen it.
 */
export function messageAt(
  place: Point,
  reach: number,
  { frame, shownMs, layout }: {
    frame: Frame;
    shownMs: number;
    layout: Layout;
  },
  agoMs = 0,
): Flying | undefined {
  let nearest: Flying | undefined;
  let least = reach;
  for (const message of frame.flying) {
    for (const part of agoMs > 0 ? [0, 0.25, 0.5, 0.75, 1] : [0]) {
      const at = messagePosition(message, shownMs - part * agoMs, layout);
      if (at === undefined) continue;
      const away = Math.hypot(at.x - place.x, at.y - place.y);
      if (away < least) [nearest, least] = [message, away];
    }
  }
  return nearest;
}
