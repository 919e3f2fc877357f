/** Moves the groups of a partition up or down, so that no node lies on the line between two others. */
import { distance, type Point } from "./geometry.ts";

/** The parts of the free height that may be above a group. */
const SHIFTS = [0.5, 0.35, 0.65, 0.2, 0.8, 0, 1];
/** The heights of a pair of nodes, relative to the one that it could take. */
const HEIGHTS = [1, 0.8, 0.65, 0.5];
/** The maximum number of nodes and groups for which this is worth the time. */
const MOST_NODES = 9;
const MOST_GROUPS = 2;

/** The space for the centres of nodes. */
interface Space {
  top: number;
  bottom: number;
  /** The distance between a node and a line that is enough, in px. */
  enough: number;
  /** The least distance between two nodes above each other, in px. */
  apart: number;
}

/** Returns the groups with their nodes' final places. */
export function clearLines(
  groups: readonly (readonly Point[])[],
  space: Space,
): readonly (readonly Point[])[] {
  const count = groups.reduce((sum, { length }) => sum + length, 0);
  if (groups.length !== MOST_GROUPS || count > MOST_NODES) return groups;
  const { enough } = space;
  const [left, right] = groups.map((group) => placesFor(group, space));
  let best = groups;
  let most = clearance(groups, enough);
  for (const one of left!) {
    for (const other of right!) {
      if (most >= enough) return best;
      const next = clearance([one, other], enough);
      if (next > most) [best, most] = [[one, other], next];
    }
  }
  return best;
}

/** Returns the places that a group may have. Only a pair may be lower than before. */
function placesFor(
  group: readonly Point[],
  { top, bottom, apart }: Space,
): (readonly Point[])[] {
  const ys = group.map(({ y }) => y);
  const first = Math.min(...ys);
  const height = Math.max(...ys) - first;
  return (group.length === 2 ? HEIGHTS : [1]).flatMap((part) => {
    const scale = Math.max(part, Math.min(1, apart / height));
    const room = bottom - top - height * scale;
    return SHIFTS.map((shift) =>
      group.map(({ x, y }) => ({
        x,
        y: top + room * shift + (y - first) * scale,
      }))
    );
  });
}

/** Returns the least distance between a node and a line between the groups, up to a limit. */
function clearance(
  groups: readonly (readonly Point[])[],
  limit: number,
): number {
  const all = groups.flat();
  let least = limit;
  for (const from of groups[0]!) {
    for (const to of groups[1]!) {
      for (const node of all) {
        if (node === from || node === to) continue;
        least = Math.min(least, distance(node, from, to));
      }
    }
  }
  return least;
}
