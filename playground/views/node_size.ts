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
export const CLIENT_HALF_SIZE: Point = { x: 14, y: 11 };
/** The gap between a node's outermost ring and a client's box, in px. */
const RING_CLEARANCE = 4;

/** The range of a node's radius, in px. */
const MIN_RADIUS = 9;
const MAX_RADIUS = 36;
/** The share of its room that a large node takes. The rest is for its rings. */
const NODE_SHARE = 0.56;

/** The picture that the nodes have to fit into. */
export interface PictureSpace {
  width: number;
  height: number;
  /** Whether nodes have clients beside them. */
  hasClients: boolean;
  /** Whether a client or a service is in the middle of the nodes. */
  hasMiddle: boolean;
}

/** The ellipse on which the nodes of a group lie. */
export interface GroupShape {
  /** The horizontal half axis, in px. */
  halfAxisX: number;
  /** The vertical half axis, in px. */
  halfAxisY: number;
  /** The width that the group needs, in px. */
  width: number;
}

/**
 * Returns the largest room at which groups of these sizes fit side by side, by
 * bisection to half a pixel.
 */
export function largestRoom(
  groupSizes: readonly number[],
  space: PictureSpace,
): number {
  let [room, tooMuch] = [1, MAX_ROOM + 1];
  while (tooMuch - room > 0.5) {
    const middle = (room + tooMuch) / 2;
    const needed = groupSizes.reduce(
      (sum, count) => sum + narrowestShape(count, middle, space).width,
      0,
    );
    if (needed <= space.width) room = middle;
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
    room + CLIENT_HALF_SIZE.x + RING_CLEARANCE,
  );
}

/** Returns the position of the first node's centre, in px from the top. */
export function topNodeY(room: number, { hasClients }: PictureSpace): number {
  return MARGIN +
    (hasClients ? clientDistance(room) + CLIENT_HALF_SIZE.y : room);
}

/**
 * Returns the height of a group of `count` nodes, as a multiple of its vertical
 * half axis. An odd count has no node at the very bottom.
 */
export function heightInHalfAxes(count: number): number {
  return count % 2 === 0 ? 2 : 1 + Math.cos(Math.PI / count);
}

/**
 * Returns the narrowest shape of a group of `count` nodes that each have the
 * given room. Its height is fixed by the picture, so only its width varies.
 */
export function narrowestShape(
  count: number,
  room: number,
  space: PictureSpace,
): GroupShape {
  if (count < 2) {
    const width = Math.max(2 * room, LABEL_WIDTH);
    return { halfAxisX: 0, halfAxisY: 0, width };
  }
  const points = spreadOnUnitCircle(count);
  const halfAxisY = verticalHalfAxis(count, room, space);
  const halfAxisX = horizontalHalfAxis(points, { room, halfAxisY }, space);
  const rightmostX = halfAxisX * Math.max(...points.map(({ x }) => x));
  const overhang = space.hasClients
    ? clientDistance(room) + CLIENT_HALF_SIZE.x
    : room;
  return { halfAxisX, halfAxisY, width: 2 * (rightmostX + overhang) };
}

/** Returns evenly spaced points, of which the first is on the vertical axis. */
function spreadOnUnitCircle(count: number): Point[] {
  return Array.from({ length: count }, (_, index) => {
    const angle = FULL_TURN * index / count;
    return { x: Math.sin(angle), y: Math.cos(angle) };
  });
}

/** Returns the half axis that fills the picture's height, up to a limit. */
function verticalHalfAxis(
  count: number,
  room: number,
  space: PictureSpace,
): number {
  const freeHeight = space.height - LABEL_HEIGHT - room - topNodeY(room, space);
  const groupHeight = Math.max(LABEL_HEIGHT, freeHeight);
  // Keep a small group together in a tall picture: its ellipse is at most as
  // tall as a stack of all its nodes, plus two labels in each half.
  const maxHalfAxis = count * room + 2 * LABEL_HEIGHT;
  return Math.min(groupHeight / heightInHalfAxes(count), maxHalfAxis);
}

/**
 * Returns the smallest half axis that keeps the nodes clear of each other, and
 * of a client or a service in the middle.
 *
 * @param points The positions of the nodes on the unit circle.
 */
function horizontalHalfAxis(
  points: Point[],
  { room, halfAxisY }: { room: number; halfAxisY: number },
  { height, hasMiddle }: PictureSpace,
): number {
  // This must not depend on the room. Otherwise a larger room might need less
  // width, which would break the bisection.
  const reservesLabels = points.length <= MAX_STACKED &&
    height > LOW_PICTURE_HEIGHT;
  const labelHeight = reservesLabels ? LABEL_HEIGHT : 0;
  const halfAxisToSeparate = (a: Point, b: Point, distance: number): number => {
    const gapY = Math.max(0, Math.abs(a.y - b.y) * halfAxisY - labelHeight);
    if (gapY >= distance) return 0;
    // Pythagoras gives the horizontal gap that the distance needs. The half
    // axis is the factor that stretches the gap on the unit circle to it.
    const gapX = Math.sqrt(distance ** 2 - gapY ** 2);
    return gapX / Math.abs(a.x - b.x);
  };
  const lowerBounds = pairs(points)
    .map(([a, b]) => halfAxisToSeparate(a, b, 2 * room * NODE_SPACING));
  if (hasMiddle) {
    const centre = { x: 0, y: 0 };
    const distance = room + Math.min(MIDDLE_RADIUS, halfAxisY / 2);
    for (const point of points) {
      lowerBounds.push(halfAxisToSeparate(point, centre, distance));
    }
  }
  return lowerBounds.reduce((a, b) => Math.max(a, b));
}
