/**
 * Computes where the nodes, clients and services are in the picture of the
 * network.
 *
 * A "group" is one side of a partition, or all nodes if there is no partition.
 * A node's "room" is the radius of the space for the node and the timer rings
 * around it.
 */
import { GROUP_GAP, placeAroundNodes } from "./around_nodes.ts";
import type { Area, PlacedGroup } from "./placed_nodes.ts";
import { clearLines } from "./clear_lines.ts";
import { along, around, clamp, mix, type Point } from "./geometry.ts";
import {
  heightInHalfAxes,
  LABEL_HEIGHT,
  largestRoom,
  narrowestShape,
  type PictureSpace,
  radiusOf,
  topNodeY,
} from "./node_size.ts";
import { centralClient, type Things } from "./things.ts";

/** The positions and sizes of everything in the picture, in px. */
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

/**
 * Groups get separate areas only if each node then has at least this much room,
 * in px.
 */
const MIN_ROOM = 14;
/**
 * The horizontal half axis to which a flat ellipse of nodes is widened if there
 * is space, in px.
 */
const PREFERRED_HALF_WIDTH = 105;
/**
 * Several clients are shown only in a picture of at least this height, in px.
 */
const MIN_HEIGHT_FOR_CLIENTS = 170;
/** The minimum width of the space for rings, in px. */
export const MIN_RING_ROOM = 6;

/**
 * Computes the layout. The nodes of each group are on an ellipse, and as large as
 * possible. The only client of the workload is in the middle, and other clients
 * are outside, next to the nodes. Services are as near to the middle as they fit.
 */
export function layOut(width: number, height: number, things: Things): Layout {
  const hasRoomForClients = things.clients.length <= 1 ||
    height >= MIN_HEIGHT_FOR_CLIENTS;
  const shown = hasRoomForClients ? things : { ...things, clients: [] };
  const groups = things.groups.length > 1 ? things.groups : [things.nodes];
  const isApart = groups.length > 1;
  const central = centralClient(shown);
  const space = {
    width: width - GROUP_GAP * (groups.length - 1),
    height,
    hasClients: shown.clients.some((id) => id !== central),
    hasMiddle: !isApart &&
      (central !== undefined || things.services.length > 0),
  };
  const room = largestRoom(groups.map(({ length }) => length), space);
  if (isApart && room < MIN_ROOM) { // too many nodes for separate areas
    return layOut(width, height, { ...things, groups: [] });
  }
  const circles = placeCircles(groups, room, space);
  const nodeRadius = radiusOf(room);
  return {
    width,
    height,
    places: placeAroundNodes(shown, { width, height, groups: circles, room }),
    areas: isApart ? circles.map(({ area }) => area) : [],
    nodeRadius,
    ringRoom: Math.max(MIN_RING_ROOM, room - nodeRadius),
  };
}

/**
 * Places the groups side by side. The width is shared in proportion to what
 * each group needs.
 */
function placeCircles(
  groups: Things["groups"],
  room: number,
  space: PictureSpace,
): PlacedGroup[] {
  const shapedGroups = groups
    .map((ids) => ({ ids, shape: narrowestShape(ids.length, room, space) }));
  const needed = shapedGroups.reduce((sum, { shape }) => sum + shape.width, 0);
  const top = topNodeY(room, space);
  const bottom = space.height - LABEL_HEIGHT - room;
  let left = 0;
  const circles = shapedGroups.map(({ ids, shape }): PlacedGroup => {
    const area = { x: left, width: shape.width * space.width / needed };
    left = area.x + area.width + GROUP_GAP;
    // Prefer a circle. A single group in a low picture is widened instead, to
    // make space for the labels.
    const wantedHalfWidth = groups.length > 1
      ? shape.halfAxisY
      : Math.max(shape.halfAxisY, PREFERRED_HALF_WIDTH);
    const maxHalfWidth = shape.halfAxisX + (area.width - shape.width) / 2;
    const halfAxes = {
      x: clamp(wantedHalfWidth, shape.halfAxisX, maxHalfWidth),
      y: shape.halfAxisY,
    };
    // An odd number of nodes has none at the very bottom, so the centre moves down.
    const belowCentre = shape.halfAxisY * (heightInHalfAxes(ids.length) - 1);
    const centre = {
      x: area.x + area.width / 2,
      y: (top + bottom + shape.halfAxisY - belowCentre) / 2,
    };
    const nodes = ids.map((id, index) => ({
      id,
      place: around(centre, halfAxes, index / ids.length),
    }));
    return { area, nodes };
  });
  const cleared = clearLines(
    circles.map(({ nodes }) => nodes.map(({ place }) => place)),
    { top, bottom, enough: radiusOf(room), apart: 2 * room + LABEL_HEIGHT },
  );
  return circles.map((circle, group) => ({
    ...circle,
    nodes: circle.nodes.map(({ id, place }, index) => ({
      id,
      place: cleared[group]?.[index] ?? place,
    })),
  }));
}

/**
 * Interpolates between two layouts, with `part` from 0 to 1. Objects that are
 * only in `to` stay at their final places.
 */
export function interpolateLayout(
  from: Layout,
  to: Layout,
  part: number,
): Layout {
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
