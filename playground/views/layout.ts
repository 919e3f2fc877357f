/** The layout of the network. */
import { clearLines } from "./clear_lines.ts";
import { around, type Point } from "./geometry.ts";
import {
  clientDistance,
  LABEL,
  largest,
  MARGIN,
  radiusOf,
  spanOf,
  topOf,
} from "./node_size.ts";

/** The objects of the network. */
export interface Things {
  nodes: readonly string[];
  clients: readonly string[];
  /** The nodes of the clients that the user has added, by client. */
  homes?: Readonly<Record<string, string>>;
  services: readonly string[];
  /** The nodes of each group of a partition. Empty if there is none. */
  groups: readonly (readonly string[])[];
}

/** The area of a group. */
export interface Area {
  x: number;
  width: number;
}

/** The positions and sizes. */
export interface Layout {
  width: number;
  height: number;
  /** The centres of nodes, clients and services, by id. */
  places: ReadonlyMap<string, Point>;
  /** The areas of the groups of a partition. */
  areas: readonly Area[];
  /** The radius of a node, in px. */
  nodeRadius: number;
  /** The width of the space for rings around a node, in px. */
  ringRoom: number;
}

/** The distance between two groups, in px. */
export const GAP = 20;
/** The least space for a node of a group, as a radius in px. */
const MIN_ROOM = 14;
/** The maximum number of clients beside a node, and the distance between them, in px. */
const MOST_BESIDE = 3;
const NEXT: Point = { x: 36, y: 26 };
/** A client's height above its node, relative to their distance. At the same height, its messages to a third node would pass behind its own. */
const LEAST_UP = 0.5;
/** The maximum number of nodes with a label below them. */
const MOST_LABELLED = 12;
/** Half the width of a low ellipse of nodes, if there is room, in px. */
const WIDE = 105;
/** The height from which there is room for clients beside the nodes, in px. */
const LOW = 170;
/** The height of a service, in px. */
const SERVICE = 22;

/**
 * Computes the layout. The nodes of each group are on an ellipse, and as large as
 * possible. Services are in the middle, and so is the only client of the workload.
 * Other clients are outside, next to the nodes.
 */
export function layOut(
  width: number,
  height: number,
  { nodes, clients: all, homes = {}, services, groups }: Things,
): Layout {
  const clients = all.length > 1 && height < LOW ? [] : all;
  const circles = groups.length > 1 ? groups : [nodes];
  const isApart = circles.length > 1;
  const own = clients.filter((id) => !(id in homes));
  const hasMiddle = own.length === 1 && services.length === 0 &&
    nodes.length > 1;
  const outside = clients.filter((id) => !hasMiddle || id !== own[0]);
  const picture = {
    width: width - GAP * (circles.length - 1),
    height,
    hasClients: outside.length > 0,
    hasMiddle: !isApart && (hasMiddle || services.length > 0),
  };
  const { room, forms } = largest(circles.map(({ length }) => length), picture);
  if (isApart && room < MIN_ROOM) { // too many nodes for such areas
    const things = { nodes, clients, homes, services, groups: [] };
    return layOut(width, height, things);
  }
  const needed = forms.reduce((sum, { width }) => sum + width, 0);
  const nodeRadius = radiusOf(room);
  const areas: Area[] = [];
  const places = new Map<string, Point>();
  const top = topOf(room, picture.hasClients);
  const bottom = height - LABEL - room;
  const circled = circles.map((group, i) => {
    const form = forms[i]!;
    const before = areas.at(-1);
    const area = {
      x: before === undefined ? 0 : before.x + before.width + GAP,
      width: form.width * picture.width / needed,
    };
    areas.push(area);
    // A circle, if there is room for it. A low one is wide enough for labels.
    const x = Math.max(
      form.x,
      Math.min(
        form.x + (area.width - form.width) / 2,
        Math.max(form.y, isApart ? 0 : WIDE),
      ),
    );
    const below = form.y * (spanOf(group.length) - 1);
    const centre = {
      x: area.x + area.width / 2,
      y: (top + bottom + form.y - below) / 2,
    };
    return group.map((_, at) =>
      around(centre, { x, y: form.y }, at / group.length)
    );
  });
  const cleared = clearLines(circled, {
    top,
    bottom,
    enough: nodeRadius,
    apart: 2 * room + LABEL,
  });
  circles.forEach((group, i) => {
    const area = areas[i]!;
    group.forEach((id, at) => {
      const turn = at / group.length;
      const place = cleared[i]![at]!;
      places.set(id, place);
      if (outside.length > MOST_BESIDE * nodes.length) return;
      const beside = besideNode(
        place,
        clientDistance(room),
        turn,
        nodes.length <= MOST_LABELLED,
      );
      const [left, right] = [area.x + 18, area.x + area.width - 18];
      beside.x = Math.max(left, Math.min(right, beside.x)); // in its group
      beside.y = Math.max(MARGIN + SERVICE / 2, beside.y);
      outside.filter((client) => homeOf(client, nodes, homes) === id)
        .slice(0, MOST_BESIDE).forEach((client, i) => {
          const hasRoom = beside.x + i * NEXT.x <= right;
          const next = beside.x === place.x && hasRoom
            ? { x: beside.x + i * NEXT.x, y: beside.y }
            : { x: beside.x, y: beside.y - i * NEXT.y };
          places.set(client, next);
        });
    });
  });
  const middle = { x: width / 2, y: (height - LABEL) / 2 + 4 };
  // The label of the first node, which is at the top, stays visible.
  const first = nodes[0] === undefined ? undefined : places.get(nodes[0]);
  const belowFirst = (first?.y ?? 0) + room + LABEL + SERVICE / 2;
  const inside = isApart
    ? middle
    : { x: middle.x, y: Math.max(middle.y, belowFirst) };
  const others = clients.filter((id) => !places.has(id));
  const outer = Math.min(width, height - LABEL) / 2 - 6;
  others.forEach((id, i) =>
    places.set(
      id,
      !hasMiddle || id !== own[0]
        ? around(middle, { x: outer, y: outer }, i / others.length)
        : isApart
        ? freest(areas[1]!.x - GAP / 2, height, [...places.values()])
        : inside,
    )
  );
  const ring = forms[0]!.y * 0.4;
  services.forEach((id, i) =>
    places.set(
      id,
      services.length === 1 && isApart
        ? freest(areas[1]!.x - GAP / 2, height, [...places.values()])
        : services.length === 1 && nodes.length > 1
        ? inside
        : around(middle, { x: ring, y: ring }, (i + 0.5) / services.length),
    )
  );
  return {
    width,
    height,
    places,
    areas: isApart ? areas : [],
    nodeRadius,
    ringRoom: Math.max(6, room - nodeRadius),
  };
}

/** Returns the node that a client is next to. */
export function homeOf(
  client: string,
  nodes: readonly string[],
  homes: Readonly<Record<string, string>>,
): string | undefined {
  return homes[client] ?? nodes[(Number(client.slice(1)) - 1) % nodes.length];
}

/** Returns the position of a client: outside the circle, but never below a node's label. */
function besideNode(
  { x, y }: Point,
  away: number,
  turn: number,
  hasLabel: boolean,
): Point {
  const outside = Math.cos(2 * Math.PI * turn);
  const up = hasLabel ? Math.max(LEAST_UP, outside) : outside;
  const side = turn <= 0.5 ? 1 : -1;
  return { x: x + side * away * Math.sqrt(1 - up * up), y: y - away * up };
}

/** Returns the place between two groups that is farthest from all nodes: at the top, in the middle or at the bottom. */
function freest(x: number, height: number, nodes: readonly Point[]): Point {
  const away = (y: number) =>
    Math.min(...nodes.map((node) => Math.hypot(node.x - x, node.y + 10 - y)));
  const [y = 0] = [MARGIN + SERVICE / 2, height / 2, height - SERVICE]
    .toSorted((a, b) => away(b) - away(a));
  return { x, y };
}

/** Returns a layout between two others. */
export function between(from: Layout, to: Layout, part: number): Layout {
  const places = new Map(
    Array.from(to.places, ([id, { x, y }]) => {
      const old = from.places.get(id) ?? { x, y };
      return [id, {
        x: old.x + (x - old.x) * part,
        y: old.y + (y - old.y) * part,
      }];
    }),
  );
  const mix = (a: number, b: number) => a + (b - a) * part;
  return {
    ...to,
    places,
    nodeRadius: mix(from.nodeRadius, to.nodeRadius),
    ringRoom: mix(from.ringRoom, to.ringRoom),
  };
}
