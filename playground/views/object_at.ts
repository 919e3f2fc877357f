/** Finds the message or link under the pointer. */
import {
  frame,
  playing,
  recorded,
  type Selected,
  speed,
} from "../page/model.ts";
import { hasTouchPointer } from "../page/device.ts";
import { distanceFromLine, pairs, type Point } from "./geometry.ts";
import { MAX_LINKED } from "./links.ts";
import { messageAt } from "./message_place.ts";
import { layout, pictureMs, things } from "./stage.ts";

/** A mouse hits a message within this distance, in px. */
const MOUSE_REACH = 12;
/**
 * A finger, which is less exact, hits a message within this distance, in px.
 */
const FINGER_REACH = 20;
/**
 * A pointer hits a link within this distance, in px. Messages have a larger
 * reach, because they move.
 */
const LINK_REACH = 9;
/** The real time between aiming at a moving message and hitting it, in ms. */
const AIM_MS = 300;

/**
 * Returns the message or link at a position. A message takes precedence over a
 * link.
 */
export function objectAt(place: Point): Selected | undefined {
  if (frame.value === undefined) return undefined;
  const shown = {
    frame: frame.value,
    shownMs: pictureMs(),
    layout: layout.value,
  };
  const reach = hasTouchPointer() ? FINGER_REACH : MOUSE_REACH;
  const isMoving = playing.value && speed.value < Infinity;
  const agoMs = isMoving ? AIM_MS * speed.value : 0;
  const message = messageAt(place, reach, shown, agoMs);
  return message ? { kind: "message", m: message.m } : linkAt(place);
}

/**
 * Returns the nearest link within reach. The links of a recording can't be
 * changed, so they can't be selected.
 */
function linkAt(place: Point): Selected | undefined {
  const { nodes } = things.value;
  if (nodes.length > MAX_LINKED || recorded.value) return undefined;
  const { places } = layout.value;
  let nearest: Selected | undefined;
  let nearestDistance = LINK_REACH;
  for (const [src, dest] of pairs(nodes)) {
    const [from, to] = [places.get(src), places.get(dest)];
    const away = from && to ? distanceFromLine(place, from, to) : Infinity;
    if (away >= nearestDistance) continue;
    nearest = { kind: "link", src, dest };
    nearestDistance = away;
  }
  return nearest;
}
