/** The places of the nodes, around which clients and services are placed. */
import type { Point, Size } from "./geometry.ts";

/** The vertical strip of the picture that a group occupies, in px. */
export interface Area {
  x: number;
  width: number;
}

/** The nodes of a group, which are on an ellipse. */
export interface PlacedGroup {
  area: Area;
  /** The nodes, clockwise from the top. */
  nodes: readonly { id: string; place: Point }[];
}

/** The nodes in their places. Clients and services are placed around them. */
export interface PlacedNodes extends Size {
  groups: readonly PlacedGroup[];
  /** The space for a node and its rings, as a radius in px. */
  room: number;
}
