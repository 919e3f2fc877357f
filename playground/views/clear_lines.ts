/**
 * Moves the two groups of a partition up or down in the picture, so that no
 * node lies on the straight line between two other nodes, where messages would
 * pass through it.
 */
import { distanceFromLine, type Point } from "./geometry.ts";

/** The fractions of the free height that may lie above a group, best first. */
const SHIFTS = [0.5, 0.35, 0.65, 0.2, 0.8, 0, 1];
/** The factors by which the height of a pair of nodes may shrink, best first. */
const PAIR_SCALES = [1, 0.8, 0.65, 0.5];
/** The maximum number of nodes for which the search is worth its time. */
const MAX_NODES = 9;

/** The centres of a group's nodes. */
type Group = readonly Point[];

/** The space for the centres of nodes, in px. */
interface Space {
  top: number;
  bottom: number;
  /** The search stops once every node is at least this far from every line. */
  enough: number;
  /** The minimum vertical distance between two nodes. */
  apart: number;
}

/**
 * Returns the groups with their nodes' final places. Nodes are only moved if
 * there are exactly two groups, with at most {@linkcode MAX_NODES} nodes in all.
 */
export function clearLines(
  groups: readonly Group[],
  space: Space,
): readonly Group[] {
  const [left, right] = groups;
  if (left === undefined || right === undefined) return groups;
  if (groups.length > 2 || left.length + right.length > MAX_NODES) {
    return groups;
  }
  // In a very low picture, there is no height to move in.
  if (space.bottom <= space.top) return groups;
  return findClearestPlacement(left, right, space);
}

/**
 * Returns the first placement of two groups that has enough clearance, or else
 * the one with the most. It tries the current placement first.
 */
function findClearestPlacement(
  left: Group,
  right: Group,
  space: Space,
): Group[] {
  let best = {
    groups: [left, right],
    clearance: measureClearance(left, right),
  };
  const rightChoices = listPlacements(right, space);
  for (const movedLeft of listPlacements(left, space)) {
    for (const movedRight of rightChoices) {
      if (best.clearance >= space.enough) return best.groups;
      const clearance = measureClearance(movedLeft, movedRight);
      if (clearance > best.clearance) {
        best = { groups: [movedLeft, movedRight], clearance };
      }
    }
  }
  return best.groups;
}

/**
 * Returns the candidate placements of a group, best first. Only a group of two
 * nodes may also be made flatter.
 */
function listPlacements(group: Group, { top, bottom, apart }: Space): Group[] {
  const ys = group.map(({ y }) => y);
  const groupTop = Math.min(...ys);
  const height = Math.max(...ys) - groupTop;
  // A pair must not get so flat that its nodes are less than `apart` apart.
  const minScale = Math.min(1, apart / height);
  const scales = group.length === 2 ? PAIR_SCALES : [1];
  return scales.flatMap((wantedScale) => {
    const scale = Math.max(wantedScale, minScale);
    const freeHeight = bottom - top - height * scale;
    return SHIFTS.map((shift) =>
      group.map(({ x, y }) => ({
        x,
        y: top + freeHeight * shift + (y - groupTop) * scale,
      }))
    );
  });
}

/** Returns the smallest distance between a node and a line from one group to the other. */
function measureClearance(left: Group, right: Group): number {
  const nodes = [...left, ...right];
  let smallest = Infinity;
  for (const from of left) {
    for (const to of right) {
      for (const node of nodes) {
        if (node === from || node === to) continue;
        smallest = Math.min(smallest, distanceFromLine(node, from, to));
      }
    }
  }
  return smallest;
}
