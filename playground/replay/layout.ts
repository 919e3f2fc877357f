/** The layout of a recording, which may have more nodes and services than the playground. */
import { type Layout, layOut, type Things } from "../views/layout.ts";

/** The height of the row of services, in px. */
const ROW = 30;
/** The largest distance between two services, in px. */
const SERVICES_APART = 120;
/** Half the size of a client's box, in px. */
const CLIENT = { x: 19, y: 12 };
/** The radius of a node that has room for a name in small letters, in px. */
const READABLE = 13;

/** Puts the services in a row below the nodes. It leaves out the clients if they would cover something, or hide a partition. */
export function layOutRecording(
  width: number,
  height: number,
  things: Things,
): Layout {
  const { nodes, services, groups } = things;
  const above = height - (services.length > 0 ? ROW : 0);
  const withClients = (clients: readonly string[]) =>
    layOut(width, above, { ...things, clients, services: [] });
  const full = withClients(things.clients);
  const layout = full.areas.length < groups.length || isCrowded(full, things)
    ? withClients([])
    : full;
  const places = new Map(layout.places);
  const apart = Math.min(SERVICES_APART, width / services.length);
  services.forEach((id, i) =>
    places.set(id, {
      x: width / 2 + apart * (i - (services.length - 1) / 2),
      y: height - ROW / 2,
    })
  );
  // The nodes of a recording have no rings, so small ones can use that room.
  const centres = nodes.map((id) => places.get(id)!);
  const nearest = centres.reduce(
    (least, a, i) =>
      Math.min(
        least,
        ...centres.slice(i + 1).map((b) => Math.hypot(a.x - b.x, a.y - b.y)),
      ),
    Infinity,
  );
  const nodeRadius = Math.max(
    layout.nodeRadius,
    Math.min(READABLE, nearest / 2 - 2),
  );
  return { ...layout, height, places, nodeRadius };
}

/** Whether a client's box touches a node or another box. */
function isCrowded(
  { places, nodeRadius }: Layout,
  { clients }: Things,
): boolean {
  const radius = Math.max(READABLE, nodeRadius);
  return clients.some((client) => {
    const box = places.get(client);
    return box && [...places].some(([id, { x, y }]) => {
      const other = clients.includes(id) ? CLIENT : { x: radius, y: radius };
      return id !== client && Math.abs(x - box.x) < CLIENT.x + other.x &&
        Math.abs(y - box.y) < CLIENT.y + other.y;
    });
  });
}
