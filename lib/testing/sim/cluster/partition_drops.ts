/** Computes the links that each shape of partition cuts. */
import type { PartitionShape } from "../../trace/fault.ts";

/** Returns the smallest number that is more than half of `count`. */
export function majoritySize(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Returns the links that a partition cuts: for each receiving node, the senders
 * that are cut off from it.
 *
 * @example
 * ```ts
 * import { partitionDrops } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(partitionDrops("single", ["n0", "n1", "n2"]), {
 *   n0: ["n1", "n2"],
 *   n1: ["n0"],
 *   n2: ["n0"],
 * });
 * ```
 *
 * @param nodes The nodes, in the order in which the shape applies to them.
 */
export function partitionDrops(
  shape: PartitionShape,
  nodes: readonly string[],
): Record<string, string[]> {
  const drops = new Map<string, string[]>();
  for (const [to, node] of nodes.entries()) {
    const cutOff = nodes.filter((_, from) =>
      from !== to && !isLinkOpen(shape, from, to, nodes.length)
    );
    if (cutOff.length > 0) drops.set(node, cutOff);
  }
  return Object.fromEntries(drops);
}

/** Whether messages pass between two of `count` nodes, which are given by their indexes. */
function isLinkOpen(
  shape: PartitionShape,
  from: number,
  to: number,
  count: number,
): boolean {
  // The nodes before this index form one side, and the rest form the other.
  const boundary = shape === "single" ? 1 : Math.floor(count / 2);
  const isSameSide = (to < boundary) === (from < boundary);
  switch (shape) {
    case "majorities-ring":
      return isRingNeighbour(from, to, count);
    case "one-way": // messages cross only from the first side to the second
      return isSameSide || from < boundary;
    case "bridge": // the node at the boundary is connected to both sides
      return isSameSide || to === boundary || from === boundary;
    case "apart":
      return false;
    default:
      return isSameSide;
  }
}

/**
 * In a ring, each node hears just enough neighbours to form a majority. With
 * seven nodes, those are the two after it and the one before it.
 */
function isRingNeighbour(from: number, to: number, count: number): boolean {
  const neighbours = majoritySize(count) - 1;
  const stepsAhead = (from - to + count) % count;
  const stepsBehind = count - stepsAhead;
  return stepsAhead <= Math.ceil(neighbours / 2) ||
    stepsBehind <= Math.floor(neighbours / 2);
}
