/** The size of nodes: the largest that leaves space for rings, labels and clients. */

/** The margins of the picture, in px. There are labels below nodes. */
export const MARGIN = 10;
export const LABEL = 30;
/** The least width of a group, in px: that of its labels. */
const LABEL_WIDTH = 60;
/** The maximum size of a group that has space for a label between two nodes. */
const MOST_ABOVE = 6;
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
/** The least distance of a client's centre from the edge of its node, and half of its size, in px. */
const CLIENT = 30;
const CLIENT_SIZE = { x: 14, y: 11 };

/** The picture that the nodes have to fit into. */
interface Picture {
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

/**
 * Returns the largest space for each node, as a radius in px, and the forms of the
 * groups.
 */
export function largest(
  counts: readonly number[],
  picture: Picture,
): { room: number; forms: Form[] } {
  const formsFor = (room: number) =>
    counts.map((count) => formOf(count, room, picture));
  let [room, tooMuch] = [1, MAX_ROOM + 1];
  while (tooMuch - room > 0.5) {
    const next = (room + tooMuch) / 2;
    const needed = formsFor(next).reduce((sum, { width }) => sum + width, 0);
    if (needed <= picture.width) room = next;
    else tooMuch = next;
  }
  return { room, forms: formsFor(room) };
}

/** Returns the radius of a node in a space for it and its rings. */
export function radiusOf(room: number): number {
  const radius = Math.max(room * 0.56, Math.min(FINGER, room - RING));
  return Math.max(9, Math.min(36, radius));
}

/** Returns the distance of a client's centre from that of its node, in px: beside the rings. */
export function clientDistance(room: number): number {
  return Math.max(radiusOf(room) + CLIENT, room + CLIENT_SIZE.x + 4);
}

/** Returns the position of the first node's centre, in px from the top. */
export function topOf(room: number, hasClients: boolean): number {
  return MARGIN +
    (hasClients ? clientDistance(room) + CLIENT_SIZE.y : room);
}

/** Returns the height of a group, relative to half of its ellipse. */
export function spanOf(count: number): number {
  return count % 2 === 0 ? 2 : 1 + Math.cos(Math.PI / count);
}

/** Returns the form of a group whose nodes have some room each. */
function formOf(
  count: number,
  room: number,
  { height, hasClients, hasMiddle }: Picture,
): Form {
  const side = hasClients && count > 1
    ? clientDistance(room) + CLIENT_SIZE.x
    : room;
  if (count < 2) return { x: 0, y: 0, width: Math.max(2 * side, LABEL_WIDTH) };
  const high = Math.max(
    LABEL,
    height - LABEL - room - topOf(room, hasClients),
  );
  // This must not depend on the room, or a larger one might need less width.
  const hasLabels = count <= MOST_ABOVE && height > LOW;
  const label = hasLabels ? LABEL : 0;
  const y = Math.min(high / spanOf(count), count * room + 2 * LABEL);
  const turns = Array.from(
    { length: count },
    (_, i) => 2 * Math.PI * i / count,
  );
  let x = 0;
  /** Widens the ellipse until two of its points, relative to it, are apart. */
  const part = (dx: number, dy: number, distance: number) => {
    const above = Math.max(0, Math.abs(dy) * y - label);
    if (above >= distance) return;
    x = Math.max(x, Math.sqrt(distance ** 2 - above ** 2) / Math.abs(dx));
  };
  turns.forEach((one, i) => {
    if (hasMiddle) {
      part(Math.sin(one), Math.cos(one), room + Math.min(MIDDLE, y / 2));
    }
    for (const other of turns.slice(i + 1)) {
      part(
        Math.sin(one) - Math.sin(other),
        Math.cos(one) - Math.cos(other),
        2 * room * APART,
      );
    }
  });
  const widest = Math.max(...turns.map(Math.sin));
  return { x, y, width: 2 * (x * widest + side) };
}
