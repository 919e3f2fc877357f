/**
 * Places the boxes of clients and services in the picture of the network, once
 * the nodes have their places. A "group" is one side of a partition, or all
 * nodes if there is no partition.
 */
import {
  around,
  clamp,
  distanceBetween,
  FULL_TURN,
  type Point,
  type Size,
} from "./geometry.ts";
import { clientDistance, LABEL_HEIGHT, MARGIN } from "./node_size.ts";
import type { Area, PlacedGroup, PlacedNodes } from "./placed_nodes.ts";
import { placeServices } from "./service_places.ts";
import { centralClient, homeOf, type Things } from "./things.ts";

/** The distance between two groups, in px. */
export const GROUP_GAP = 20;
/** The maximum number of clients beside one node. */
const MAX_BESIDE = 3;
/** The distance between two clients of a node, in a row and in a column, in px. */
const CLIENT_PITCH: Point = { x: 36, y: 26 };
/** The minimum distance of a client's centre from the border of its group, in px. */
const CLIENT_INSET = 18;
/**
 * The minimum height of a client above its node, as a fraction of their
 * distance. At the same height, the client's messages to other nodes would pass
 * behind its node.
 */
const MIN_RISE = 0.5;
/** Nodes have labels below them only in clusters up to this size. Clients must avoid the labels. */
const MAX_LABELLED = 12;
/** The height of the box of a client, in px. */
const BOX_HEIGHT = 22;
/**
 * The smallest distance of a box's centre from the top of the picture, in px.
 */
const BOX_TOP = MARGIN + BOX_HEIGHT / 2;

/** Shifts the middle of the nodes down from the middle of the picture, in px. */
const MIDDLE_OFFSET = 4;

/** The distance of the outer ring of clients from the picture's border, in px. */
const OUTER_RING_INSET = 6;

/** The distance by which a label lowers the visual centre of a node, in px. */
const LABEL_PULL = 10;

/** Returns the centres of all nodes, clients and services. */
export function placeAroundNodes(
  things: Things,
  placed: PlacedNodes,
): Map<string, Point> {
  const { clients, services } = things;
  const places = placeNodesAndTheirClients(things, placed);

  const central = centralClient(things);
  const remaining = clients.filter((id) => !places.has(id));
  for (const [index, id] of remaining.entries()) {
    const place = id === central
      ? centralPlace(placed, places)
      : outerRingPlace(index / remaining.length, placed);
    places.set(id, place);
  }

  const wanted = centralPlace(placed, places);
  const clientPlaces = clients.flatMap((id) => places.get(id) ?? []);
  return new Map([
    ...places,
    ...placeServices(services, wanted, placed, clientPlaces),
  ]);
}

/** Returns the middle of the nodes. */
function middleOf({ width, height }: Size): Point {
  return { x: width / 2, y: (height - LABEL_HEIGHT) / 2 + MIDDLE_OFFSET };
}

/**
 * Returns a place on the ring around everything, for a client that doesn't fit
 * beside its node.
 *
 * @param turn The position on the ring, as a fraction of a full turn.
 */
function outerRingPlace(turn: number, picture: Size): Point {
  const diameter = Math.min(picture.width, picture.height - LABEL_HEIGHT);
  const radius = diameter / 2 - OUTER_RING_INSET;
  return around(middleOf(picture), { x: radius, y: radius }, turn);
}

/** Returns the centres of the nodes, and of the clients that fit beside them. */
function placeNodesAndTheirClients(
  things: Things,
  placed: PlacedNodes,
): Map<string, Point> {
  const { groups, room, height } = placed;
  const clientsByNode = groupClientsByNode(things);
  const hasLabels = things.nodes.length <= MAX_LABELLED;
  const minRise = hasLabels ? MIN_RISE : -Infinity;
  const places = new Map<string, Point>();
  /** The clients that would be above the picture, and the place of their node's first client. */
  const tooHigh = new Map<string, Point>();
  for (const { area, nodes: members } of groups) {
    for (const [index, { id, place }] of members.entries()) {
      places.set(id, place);
      const turn = index / members.length;
      const wanted = besideNode(place, clientDistance(room), turn, minRise);
      const first = keepInside(wanted, area, height);
      const clients = clientsByNode.get(id)?.slice(0, MAX_BESIDE) ?? [];
      for (const [rank, client] of clients.entries()) {
        const inLine = lineUp(first, rank, place, area);
        const isInPicture = inLine.y >= BOX_HEIGHT / 2;
        if (isInPicture) places.set(client, inLine);
        else tooHigh.set(client, first);
      }
    }
  }
  // These clients come last, so that they can avoid all others.
  for (const [client, first] of tooHigh) {
    places.set(client, freestPlace(listNeighbours(first, placed), places));
  }
  return places;
}

/**
 * Returns the clients that belong beside each node. If there are too many for
 * all of them to fit, none goes beside a node.
 */
function groupClientsByNode(things: Things): Map<string | undefined, string[]> {
  const { nodes, homes = {} } = things;
  const central = centralClient(things);
  const clients = things.clients.filter((id) => id !== central);
  if (clients.length > MAX_BESIDE * nodes.length) return new Map();
  return Map.groupBy(clients, (client) => homeOf(client, nodes, homes));
}

/** Returns the nearest place at which a client's box is inside an area. */
function keepInside({ x, y }: Point, area: Area, height: number): Point {
  return {
    x: clamp(x, area.x + CLIENT_INSET, area.x + area.width - CLIENT_INSET),
    y: clamp(y, BOX_TOP, height - BOX_HEIGHT / 2),
  };
}

/** Returns the places left and right of a client, in its row and in the row below. */
function listNeighbours({ x, y }: Point, { width, height }: Size): Point[] {
  const picture = { x: 0, width };
  return [y, y + CLIENT_PITCH.y].flatMap((rowY) => [
    keepInside({ x: x - CLIENT_PITCH.x, y: rowY }, picture, height),
    keepInside({ x: x + CLIENT_PITCH.x, y: rowY }, picture, height),
  ]);
}

/**
 * Returns the place of a node's first client: outside the nodes' ellipse, but
 * never on the node's label.
 *
 * @param away The distance between the client and the node, in px.
 * @param turn The node's position on the ellipse, as a fraction of a full turn.
 * @param minRise The minimum height above the node, as a fraction of `away`.
 */
function besideNode(
  node: Point,
  away: number,
  turn: number,
  minRise: number,
): Point {
  // `rise` and `run` form a vector of length 1.
  const rise = Math.max(minRise, Math.cos(FULL_TURN * turn));
  const run = Math.sqrt(1 - rise * rise);
  const side = turn <= 0.5 ? 1 : -1;
  return {
    x: node.x + side * away * run,
    y: node.y - away * rise,
  };
}

/**
 * Returns the place of a node's client number `rank`, from 0. If the first
 * client is straight above the node, the clients form a row as far as the area
 * has room. All other clients go into a column above the first.
 */
function lineUp(first: Point, rank: number, node: Point, area: Area): Point {
  const { x, y } = first;
  const right = area.x + area.width - CLIENT_INSET;
  const xInRow = x + rank * CLIENT_PITCH.x;
  // `besideNode` gives exactly the node's x only to a client straight above it.
  const isAbove = x === node.x;
  return isAbove && xInRow <= right
    ? { x: xInRow, y }
    : { x, y: y - rank * CLIENT_PITCH.y };
}

/**
 * Returns the best place for the only client, or for a service: in the middle of
 * the nodes, or between the first two groups.
 */
function centralPlace(
  placed: PlacedNodes,
  taken: ReadonlyMap<string, Point>,
): Point {
  const { groups: [first, second], height, room } = placed;
  if (second !== undefined) {
    const x = borderBefore(second);
    const heights = [BOX_TOP, height / 2, height - BOX_HEIGHT];
    return freestPlace(heights.map((y) => ({ x, y })), taken);
  }
  // Stay below the label of the first node, which is at the top.
  const topNodeY = first?.nodes[0]?.place.y ?? 0;
  const belowLabel = topNodeY + room + LABEL_HEIGHT + BOX_HEIGHT / 2;
  const middle = middleOf(placed);
  return { x: middle.x, y: Math.max(middle.y, belowLabel) };
}

/** Returns the x of the line between a group and the group to its left. */
function borderBefore({ area }: PlacedGroup): number {
  return area.x - GROUP_GAP / 2;
}

/** Returns the candidate that is farthest from the places that are taken. */
function freestPlace(
  candidates: readonly Point[],
  taken: ReadonlyMap<string, Point>,
): Point {
  // A node's label makes it reach farther down than up.
  const lowered = Array.from(
    taken.values(),
    ({ x, y }) => ({ x, y: y + LABEL_PULL }),
  );
  const freedom = (place: Point) =>
    Math.min(...lowered.map((other) => distanceBetween(other, place)));
  return candidates
    .reduce((best, place) => freedom(place) > freedom(best) ? place : best);
}
