/** The size of nodes: the largest that leaves space for rings, labels and clients. */
import { clamp, FULL_TURN, pairs, type Point } from "./geometry.ts";

/** The margin above the picture, in px. */
export const MARGIN = 10;
/** The height of the labels below a node, in px. */
export const LABEL = 30;
/** The least width of a group, in px: that of its labels. */
const LABEL_WIDTH = 60;
/** The maximum size of a group that has space for a label between two nodes. */
const MAX_STACKED = 6;
/** The height up to which pictures have no space for such labels, in px. */
const LOW = 240;
/** The largest space for a node and its rings, as a radius in px. */
const MAX_ROOM = 66;
/** The radius of a node that a finger hits, in px. Smaller nodes get more of the space. */
export const FINGER = 22;
/** The space that a ring needs, in px. */
const RING = 12;
/** The distance between two nodes, relative to their space. */
const APART = 1.2;
/** The space for a client or a service in the middle, as a radius in px. */
const MIDDLE = 22;
/** The minimum distance of a client's centre from the edge of its node, in px. */
const CLIENT = 30;
/** Half the size of a client's box, in px. */
const CLIENT_SIZE = { x: 14, y: 11 };
/** The range of a node's radius, in px. */
const MIN_RADIUS = 9;
const MAX_RADIUS = 36;
/** The part of its room that a large node takes. The rest is for its rings. */
const NODE_SHARE = 0.56;

/** The picture that the nodes have to fit into. */
export interface Setting {
  width: number;
  height: number;
  /** Whether nodes have clients beside them. */
  hasClients: boolean;
  /** Whether there is something in the middle of the nodes. */
  hasMiddle: boolean;
}

/** The form of a group: its nodes are on an ellipse with these half axes. */
export interface Form {
  x: number;
  y: number;
  /** The width that the group needs, in px. */
  width: number;
}

/** Returns the largest room for each node, as a radius in px, at which groups of these sizes fit side by side. */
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
  const radius = Math.max(room * NODE_SHARE, Math.min(FINGER, room - RING));
  return clamp(radius, MIN_RADIUS, MAX_RADIUS);
}

/** Returns the distance of a client's centre from that of its node, in px: beside the rings. */
export function clientDistance(room: number): number {
  return Math.max(radiusOf(room) + CLIENT, room + CLIENT_SIZE.x + 4);
}

/** Returns the position of the first node's centre, in px from the top. */
export function topOf(room: number, { hasClients }: Setting): number {
  return MARGIN + (hasClients ? clientDistance(room) + CLIENT_SIZE.y : room);
}

/** Returns the height of a group, relative to half of its ellipse. */
export function spanOf(count: number): number {
  return count % 2 === 0 ? 2 : 1 + Math.cos(Math.PI / count);
}

/** Returns the form of a group whose nodes have some room each. */
export function formOf(count: number, room: number, setting: Setting): Form {
  const { height, hasClients, hasMiddle } = setting;
  if (count < 2) return { x: 0, y: 0, width: Math.max(2 * room, LABEL_WIDTH) };
  const freeHeight = height - LABEL - room - topOf(room, setting);
  const y = Math.min(
    Math.max(LABEL, freeHeight) / spanOf(count),
    count * room + 2 * LABEL,
  );
  // This must not depend on the room, or a larger one might need less width.
  const labelHeight = count <= MAX_STACKED && height > LOW ? LABEL : 0;
  /** Returns the horizontal half axis at which two points of the unit circle are far enough apart. */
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
    .map(([a, b]) => halfAxisFor(a, b, 2 * room * APART));
  if (hasMiddle) {
    const wanted = room + Math.min(MIDDLE, y / 2);
    halfAxes.push(...points.map((point) => halfAxisFor(point, centre, wanted)));
  }
  const x = halfAxes.reduce((a, b) => Math.max(a, b));
  const rightmost = Math.max(...points.map((point) => point.x));
  const side = hasClients ? clientDistance(room) + CLIENT_SIZE.x : room;
  return { x, y, width: 2 * (x * rightmost + side) };
}
