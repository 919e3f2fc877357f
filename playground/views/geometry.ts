/** Points, and the lines between them. */

/** A position, in px. */
export interface Point {
  x: number;
  y: number;
}

/** A width and a height, in px. */
export interface Size {
  width: number;
  height: number;
}

/** An upright rectangle. */
export interface Box {
  centre: Point;
  /** Half its width and half its height, in px. */
  half: Point;
}

/** A full circle, in radians. */
export const FULL_TURN = 2 * Math.PI;

/**
 * The sideways offset of a message from the line between its sender and its
 * receiver, in px.
 */
const LANE_OFFSET = 5;

/** The radius of the loop of a message to its own sender, in px. */
const LOOP_RADIUS = 26;

/** Limits a number to a range. If the range is empty, `min` wins. */
export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}

/** Returns the number that is `part` of the way from one number to another. */
export function mix(from: number, to: number, part: number): number {
  return from + (to - from) * part;
}

/** Returns the point that is `part` of the way from one point to another. */
export function along(from: Point, to: Point, part: number): Point {
  return { x: mix(from.x, to.x, part), y: mix(from.y, to.y, part) };
}

/** Returns the distance between two points, in px. */
export function distanceBetween(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/**
 * Returns a point of an ellipse.
 *
 * @param turn The part of a full turn, clockwise from the top.
 */
export function around(centre: Point, halfAxes: Point, turn: number): Point {
  return {
    x: centre.x + halfAxes.x * Math.sin(FULL_TURN * turn),
    y: centre.y - halfAxes.y * Math.cos(FULL_TURN * turn),
  };
}

/** Moves from one point towards another by some pixels, but at most halfway. */
export function towards(from: Point, to: Point, pixels: number): Point {
  const length = distanceBetween(from, to);
  return along(from, to, length === 0 ? 0 : Math.min(0.5, pixels / length));
}

/**
 * Returns the position of a message after a part of its way, from 0 to 1. The two
 * directions of a link are on different sides of its line. If `from` and `to` are the
 * same object, the way is a loop above it.
 */
export function onTheWay(from: Point, to: Point, part: number): Point {
  if (from === to) {
    const angle = FULL_TURN * part;
    return {
      x: from.x + LOOP_RADIUS * Math.sin(angle),
      y: from.y - LOOP_RADIUS * (1 - Math.cos(angle)),
    };
  }
  const { x, y } = along(from, to, part);
  const sideways = LANE_OFFSET / Math.max(1, distanceBetween(from, to));
  return {
    x: x - (to.y - from.y) * sideways,
    y: y + (to.x - from.x) * sideways,
  };
}

/**
 * Returns the distance of a point from the line segment between `from` and
 * `to`, in px.
 */
export function distanceFromLine(point: Point, from: Point, to: Point): number {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const squaredLength = dx * dx + dy * dy;
  if (squaredLength === 0) return distanceBetween(point, from);
  const projection = (point.x - from.x) * dx + (point.y - from.y) * dy;
  const nearest = along(from, to, clamp(projection / squaredLength, 0, 1));
  return distanceBetween(point, nearest);
}

/** Returns the area that two boxes share, in px². */
export function overlapOf(a: Box, b: Box): number {
  const shared = (axis: keyof Point) => {
    const apart = Math.abs(a.centre[axis] - b.centre[axis]);
    const most = 2 * Math.min(a.half[axis], b.half[axis]);
    return clamp(a.half[axis] + b.half[axis] - apart, 0, most);
  };
  return shared("x") * shared("y");
}

/** Whether the line segment between `from` and `to` passes through a box. */
export function crossesBox(
  from: Point,
  to: Point,
  { centre, half }: Box,
): boolean {
  const middle = along(from, to, 0.5);
  const [x, y] = [centre.x - middle.x, centre.y - middle.y];
  const [dx, dy] = [to.x - middle.x, to.y - middle.y];
  // They are apart if there is a gap along either axis, or across the line.
  return Math.abs(x) < half.x + Math.abs(dx) &&
    Math.abs(y) < half.y + Math.abs(dy) &&
    Math.abs(x * dy - y * dx) < half.x * Math.abs(dy) + half.y * Math.abs(dx);
}

/** Returns each pair of items once, in the order of the list. */
export function pairs<T>(items: readonly T[]): [T, T][] {
  return items.flatMap((first, index) =>
    items.slice(index + 1).map((second): [T, T] => [first, second])
  );
}
