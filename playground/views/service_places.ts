/**
 * Finds free places for the boxes of services, once the nodes and the clients
 * have theirs. A box covers no link, because users click links to cut them.
 */
import type { PlacedNodes } from "./placed_nodes.ts";
import {
  type Box,
  clamp,
  crossesBox,
  distanceBetween,
  mix,
  overlapOf,
  pairs,
  type Point,
  type Size,
} from "./geometry.ts";
import { MAX_LINKED } from "./links.ts";
import { CLIENT_HALF_SIZE, LABEL_HEIGHT, radiusOf } from "./node_size.ts";

/** Half the size of a service's box with two lines of text, in em. */
const SERVICE_HALF_SIZE: Point = { x: 4.4, y: 1.6 };
/** Half the width of a usual label of a node, in em. */
const LABEL_HALF_WIDTH = 3;
/** The free space between a box and a link, in px. */
const LINK_CLEARANCE = 4;
/** The number of rows and of columns of places that a box may move to. It is odd, to include the middle. */
const GRID = 31;
/** The costs of a covered link and of a covered px², relative to that of a move by 1 px. */
const LINK_COST = 1e6;
const AREA_COST = 2;

/** Returns half the size of the space for a service's box, in px. */
export function serviceHalfSize(picture: Size): Point {
  const em = fontSize(picture);
  return { x: SERVICE_HALF_SIZE.x * em, y: SERVICE_HALF_SIZE.y * em };
}

/** Returns the font size that `style.css` gives `.thing.service`, in px. */
function fontSize({ width, height }: Size): number {
  return clamp(0.024 * Math.min(width, height), 12, 17);
}

/**
 * Returns the place of each service: the free one that is nearest to `wanted`.
 * If the picture is too full, a box covers as little as possible.
 *
 * @param clients The centres of the clients' boxes.
 */
export function placeServices(
  services: readonly string[],
  wanted: Point,
  placed: PlacedNodes,
  clients: readonly Point[],
): Map<string, Point> {
  const half = serviceHalfSize(placed);
  const padded = { x: half.x + LINK_CLEARANCE, y: half.y + LINK_CLEARANCE };
  const links = listLinks(placed);
  const taken: Box[] = [
    ...listNodeBoxes(placed),
    ...clients.map((centre) => ({ centre, half: CLIENT_HALF_SIZE })),
  ];
  const cost = (centre: Point): number => {
    const coveredLinks = links
      .filter(([from, to]) => crossesBox(from, to, { centre, half: padded }));
    const coveredArea = taken
      .reduce((sum, box) => sum + overlapOf(box, { centre, half }), 0);
    return LINK_COST * coveredLinks.length + AREA_COST * coveredArea +
      distanceBetween(centre, wanted);
  };
  const candidates = listCandidates(wanted, half, placed);
  return new Map(services.map((id) => {
    const { centre } = candidates
      .map((centre) => ({ centre, cost: cost(centre) }))
      .reduce((best, other) => other.cost < best.cost ? other : best);
    taken.push({ centre, half });
    return [id, centre];
  }));
}

/** Returns the ends of the lines between nodes. Groups have no lines between them. */
function listLinks({ groups }: PlacedNodes): [Point, Point][] {
  if (groups.flatMap(({ nodes }) => nodes).length > MAX_LINKED) return [];
  return groups.flatMap(({ nodes }) => pairs(nodes.map(({ place }) => place)));
}

/**
 * Returns the spaces of the nodes' discs, rings and labels. A disc lies inside
 * its rings, so covering it costs twice.
 */
function listNodeBoxes(placed: PlacedNodes): Box[] {
  const { groups, room } = placed;
  const radius = radiusOf(room);
  const label = { x: LABEL_HALF_WIDTH * fontSize(placed), y: LABEL_HEIGHT / 2 };
  return groups.flatMap(({ nodes }) => nodes).flatMap(({ place }) => [
    { centre: place, half: { x: radius, y: radius } },
    { centre: place, half: { x: room, y: room } },
    { centre: { x: place.x, y: place.y + room + label.y }, half: label },
  ]);
}

/** Returns `wanted` and a grid of places, at all of which a box is inside the picture. */
function listCandidates(
  wanted: Point,
  half: Point,
  { width, height }: Size,
): Point[] {
  const parts = Array.from({ length: GRID }, (_, index) => index / (GRID - 1));
  const xs = parts.map((part) => mix(half.x, width - half.x, part));
  const ys = parts.map((part) => mix(half.y, height - half.y, part));
  const inside = {
    x: clamp(wanted.x, half.x, width - half.x),
    y: clamp(wanted.y, half.y, height - half.y),
  };
  return [inside, ...ys.flatMap((y) => xs.map((x) => ({ x, y })))];
}
