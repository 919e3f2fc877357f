/** The layout of the network. */
import {
  type Area,
  type Circle,
  GAP,
  placeAroundNodes,
} from "./around_nodes.ts";
import { clearLines } from "./clear_lines.ts";
import { along, around, clamp, mix, type Point } from "./geometry.ts";
import {
  formOf,
  LABEL,
  largestRoom,
  radiusOf,
  type Setting,
  spanOf,
  topOf,
} from "./node_size.ts";
import { centralClient, type Things } from "./things.ts";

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

/** The least space for a node of a group, as a radius in px. */
const MIN_ROOM = 14;
/** Half the width of a low ellipse of nodes, if there is room, in px. */
const WIDE = 105;
/** The height from which there is room for clients beside the nodes, in px. */
const LOW = 170;
/** The minimum width of the space for rings, in px. */
export const MIN_RING_ROOM = 6;

/**
 * Computes the layout. The nodes of each group are on an ellipse, and as large as
 * possible. Services are in the middle, and so is the only client of the workload.
 * Other clients are outside, next to the nodes.
 */
export function layOut(width: number, height: number, things: Things): Layout {
  const hasRoomForClients = things.clients.length <= 1 || height >= LOW;
  const shown = hasRoomForClients ? things : { ...things, clients: [] };
  const groups = things.groups.length > 1 ? things.groups : [things.nodes];
  const isApart = groups.length > 1;
  const central = centralClient(shown);
  const setting = {
    width: width - GAP * (groups.length - 1),
    height,
    hasClients: shown.clients.some((id) => id !== central),
    hasMiddle: !isApart &&
      (central !== undefined || things.services.length > 0),
  };
  const room = largestRoom(groups.map(({ length }) => length), setting);
  if (isApart && room < MIN_ROOM) { // too many nodes for separate areas
    return layOut(width, height, { ...things, groups: [] });
  }
  const circles = placeCircles(groups, room, setting);
  const nodeRadius = radiusOf(room);
  return {
    width,
    height,
    places: placeAroundNodes(shown, { width, height, circles, room }),
    areas: isApart ? circles.map(({ area }) => area) : [],
    nodeRadius,
    ringRoom: Math.max(MIN_RING_ROOM, room - nodeRadius),
  };
}

/** Places the groups side by side. Each gets a share of the width that matches its needs. */
function placeCircles(
  groups: Things["groups"],
  room: number,
  setting: Setting,
): Circle[] {
  const formed = groups
    .map((ids) => ({ ids, form: formOf(ids.length, room, setting) }));
  const needed = formed.reduce((sum, { form }) => sum + form.width, 0);
  const top = topOf(room, setting);
  const bottom = setting.height - LABEL - room;
  let left = 0;
  const circles = formed.map(({ ids, form }): Circle => {
    const area = { x: left, width: form.width * setting.width / needed };
    left = area.x + area.width + GAP;
    // A circle, if there is room for it. A low one is wide enough for labels.
    const wanted = Math.max(form.y, groups.length > 1 ? 0 : WIDE);
    const widest = form.x + (area.width - form.width) / 2;
    const halfAxes = { x: clamp(wanted, form.x, widest), y: form.y };
    const belowCentre = form.y * (spanOf(ids.length) - 1);
    const centre = {
      x: area.x + area.width / 2,
      y: (top + bottom + form.y - belowCentre) / 2,
    };
    const nodes = ids.map((id, index) => ({
      id,
      place: around(centre, halfAxes, index / ids.length),
    }));
    return { area, halfHeight: form.y, nodes };
  });
  const cleared = clearLines(
    circles.map(({ nodes }) => nodes.map(({ place }) => place)),
    { top, bottom, enough: radiusOf(room), apart: 2 * room + LABEL },
  );
  return circles.map((circle, group) => ({
    ...circle,
    nodes: circle.nodes.map(({ id, place }, index) => ({
      id,
      place: cleared[group]?.[index] ?? place,
    })),
  }));
}

/** Returns the layout that is `part` of the way from one to another. New objects don't move. */
export function between(from: Layout, to: Layout, part: number): Layout {
  const places = new Map<string, Point>();
  for (const [id, place] of to.places) {
    places.set(id, along(from.places.get(id) ?? place, place, part));
  }
  return {
    ...to,
    places,
    nodeRadius: mix(from.nodeRadius, to.nodeRadius, part),
    ringRoom: mix(from.ringRoom, to.ringRoom, part),
  };
}
