/** The layout of a recording, which may have more nodes and services than the playground. */
import { distanceBetween, pairs, type Point } from "../views/geometry.ts";
import { type Layout, layOut } from "../views/layout.ts";
import type { Things } from "../views/things.ts";

/** The height of the row of services, in px. */
const SERVICE_ROW_HEIGHT = 30;
/** The largest distance between two services, in px. */
const MAX_SERVICE_DISTANCE = 120;
/** Half the size of a client's box, in px. */
const CLIENT_HALF_SIZE = { x: 19, y: 12 };
/** The smallest radius at which a node has room for its name, in px. */
const READABLE_RADIUS = 13;
/**
 * The space that stays free around a node that is enlarged to that radius, in
 * px.
 */
const NODE_MARGIN = 2;

/**
 * Lays out a recording, with the services in a row below the nodes. The clients
 * are left out if they would cover something, or leave no room to show a
 * partition.
 */
export function layOutRecording(
  width: number,
  height: number,
  things: Things,
): Layout {
  const { nodes, services, groups } = things;
  const heightAbove = height - (services.length > 0 ? SERVICE_ROW_HEIGHT : 0);
  const withClients = (clients: readonly string[]) =>
    layOut(width, heightAbove, { ...things, clients, services: [] });
  const full = withClients(things.clients);
  const hidesPartition = full.areas.length < groups.length;
  const layout = hidesPartition || isCrowded(full, things)
    ? withClients([])
    : full;
  const places = new Map(layout.places);
  const pitch = Math.min(MAX_SERVICE_DISTANCE, width / services.length);
  for (const [index, id] of services.entries()) {
    const fromMiddle = index - (services.length - 1) / 2;
    places.set(id, {
      x: width / 2 + pitch * fromMiddle,
      y: height - SERVICE_ROW_HEIGHT / 2,
    });
  }
  // The nodes of a recording have no timer rings around them, so small nodes
  // can grow into that room.
  const largestRadius = smallestDistance(nodes, layout) / 2 - NODE_MARGIN;
  const nodeRadius = Math.max(
    layout.nodeRadius,
    Math.min(READABLE_RADIUS, largestRadius),
  );
  return { ...layout, height, places, nodeRadius };
}

/** Returns the smallest distance between the centres of two nodes. */
function smallestDistance(
  nodes: readonly string[],
  { places }: Layout,
): number {
  const centres = nodes.flatMap((id) => places.get(id) ?? []);
  return pairs(centres).reduce(
    (least, [a, b]) => Math.min(least, distanceBetween(a, b)),
    Infinity,
  );
}

/** Whether a client's box touches a node or another box. */
function isCrowded(
  { places, nodeRadius }: Layout,
  { clients }: Things,
): boolean {
  const radius = Math.max(READABLE_RADIUS, nodeRadius);
  const halfSize = (id: string) =>
    clients.includes(id) ? CLIENT_HALF_SIZE : { x: radius, y: radius };
  const touches = (client: string, box: Point) =>
    [...places].some(([id, other]) =>
      id !== client &&
      Math.abs(other.x - box.x) < CLIENT_HALF_SIZE.x + halfSize(id).x &&
      Math.abs(other.y - box.y) < CLIENT_HALF_SIZE.y + halfSize(id).y
    );
  return [...places].some(([id, box]) =>
    clients.includes(id) && touches(id, box)
  );
}
