/**
 * Finds the largest size of nodes that leaves space for their rings, labels and
 * clients.
 *
 * The nodes of each group lie on an ellipse. A node's "room" is the radius of
 * the space for the node and the timer rings around it.
 */
import { clamp, FULL_TURN, pairs, type Point } from "./geometry.ts";

/** The margin above the picture, in px. */
export const MARGIN = 10;
/** The height of the labels below a node, in px. */
export const LABEL_HEIGHT = 30;
/** The minimum width of a group, which its labels need, in px. */
const LABEL_WIDTH = 60;
/**
 * A group of at most this many nodes keeps space for a label between two nodes
 * above each other.
 */
const MAX_STACKED = 6;
/**
 * A picture up to this height keeps no space for labels between nodes, in px.
 */
const LOW_PICTURE_HEIGHT = 240;
/** The largest room, in px. */
const MAX_ROOM = 66;
/**
 * The radius that a node needs to be hit with a finger, in px. Smaller nodes
 * take a larger share of their room.
 */
export const FINGER_RADIUS = 22;
/** The space that a ring needs, in px. */
const RING_WIDTH = 12;
/**
 * The minimum distance between two nodes, relative to the sum of their rooms.
 */
const NODE_SPACING = 1.2;
/** The space for a client or a service in the middle, as a radius in px. */
const MIDDLE_RADIUS = 22;
/** The minimum distance of a client's centre from the edge of its node, in px. */
const CLIENT_GAP = 30;
/** Half the size of a client's box, in px. */
const CLIENT_SIZE = { x: 14, y: 11 };
/** The gap between a node's outermost ring and a client's box, in px. */
const RING_CLEARANCE = 4;

/** The range of a node's radius, in px. */
const MIN_RADIUS = 9;
const MAX_RADIUS = 36;
/** The share of its room that a large node takes. The rest is for its rings. */
const NODE_SHARE = 0.56;

/** The picture that the nodes have to fit into. */
export interface Setting {
  width: number;
  height: number;
  /** Whether nodes have clients beside them. */
  hasClients: boolean;
  /** Whether a client or a service is in the middle of the nodes. */
  hasMiddle: boolean;
}

/**
 * The shape of a group: its nodes are on an ellipse with the half axes `x` and
 * `y`.
 */
export interface Form {
  x: number;
  y: number;
  /** The width that the group needs, in px. */
  width: number;
}

/**
 * Returns the largest room at which groups of these sizes fit side by side, by
 * bisection to half a pixel.
 */
export function largestRoom(
  groupSizes: readonly number[],
  setting: Setting,
): number {
  let [room, tooMuch] = [1, MAX_ROOM + 1];
  while (tooMuch - room > 0.5) {
    const middle = (room + tooMuch) / 2;
    const needed = groupSizes.reduce(
      (sum, count) => sum + formOf(count, middle, setting).width,
      0,
    );
    if (needed <= setting.width) room = middle;
    else tooMuch = middle;
  }
  return room;
}

/** Returns the radius of a node, given the room for it and its rings. */
export function radiusOf(room: number): number {
  const radius = Math.max(
    room * NODE_SHARE,
    Math.min(FINGER_RADIUS, room - RING_WIDTH),
  );
  return clamp(radius, MIN_RADIUS, MAX_RADIUS);
}

/**
 * Returns the distance between the centres of a client and its node, in px, so
 * that the client is just outside the rings.
 */
export function clientDistance(room: number): number {
  return Math.max(
    radiusOf(room) + CLIENT_GAP,
    room + CLIENT_SIZE.x + RING_CLEARANCE,
  );
}

/** Returns the position of the first node's centre, in px from the top. */
export function topOf(room: number, { hasClients }: Setting): number {
  return MARGIN + (hasClients ? clientDistance(room) + CLIENT_SIZE.y : room);
}

/**
 * Returns the height of a group of `count` nodes, as a multiple of its vertical
 * half axis. An odd count has no node at the very bottom.
 */
export function spanOf(count: number): number {
  return count % 2 === 0 ? 2 : 1 + Math.cos(Math.PI / count);
}

/**
 * Returns the narrowest shape of a group of `count` nodes that each have the
 * given room. Its height is fixed by the picture, so only its width varies.
 */
export function formOf(count: number, room: number, setting: Setting): Form {
  const { height, hasClients, hasMiddle } = setting;
  if (count < 2) return { x: 0, y: 0, width: Math.max(2 * room, LABEL_WIDTH) };
  const freeHeight = height - LABEL_HEIGHT - room - topOf(room, setting);
  const y = Math.min(
    Math.max(LABEL_HEIGHT, freeHeight) / spanOf(count),
    count * room + 2 * LABEL_HEIGHT,
  );
  // This must not depend on the room. Otherwise a larger room might need less
  // width, which would break the bisection.
  const labelHeight = count <= MAX_STACKED && height > LOW_PICTURE_HEIGHT
    ? LABEL_HEIGHT
    : 0;
  /**
   * Returns the horizontal half axis at which two points of the unit circle end
   * up `wanted` px apart.
   */
  const halfAxisFor = (a: Point, b: Point, wanted: number): number => {
    const vertical = Math.max(0, Math.abs(a.y - b.y) * y - labelHeight);
    if (vertical >= wanted) return 0;
    return Math.sqrt(wanted ** 2 - vertical ** 2) / Math.abs(a.x - b.x);
  };
  const centre = { x: 0, y: 0 };
  const points = Array.from({ length: count }, (_, index) => {
    const angle = FULL_TURN * index / count;
    return { x: Math.sin(angle), y: Math.cos(angle) };
  });
  const halfAxes = pairs(points)
    .map(([a, b]) => halfAxisFor(a, b, 2 * room * NODE_SPACING));
  if (hasMiddle) {
    const wanted = room + Math.min(MIDDLE_RADIUS, y / 2);
    halfAxes.push(...points.map((point) => halfAxisFor(point, centre, wanted)));
  }
  const x = halfAxes.reduce((a, b) => Math.max(a, b));
  const rightmost = Math.max(...points.map((point) => point.x));
  const side = hasClients ? clientDistance(room) + CLIENT_SIZE.x : room;
  return { x, y, width: 2 * (x * rightmost + side) };
}
