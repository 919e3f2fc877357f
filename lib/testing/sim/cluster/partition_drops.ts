/** Computes the links that each shape of partition cuts. */
import type { PartitionShape } from "../../trace/fault.ts";

/** Returns the smallest number that is more than half of `nodeCount`. */
export function majoritySize(nodeCount: number): number {
  return Math.floor(nodeCount / 2) + 1;
}

/**
 * Returns the links that a partition cuts: for each receiving node, the senders
 * that are cut off from it. Nodes that receive from everyone are left out.
 *
 * @example
 * ```ts
 * import { partitionDrops } from "./partition_drops.ts";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(partitionDrops("single", ["n0", "n1", "n2"]), {
 *   n0: ["n1", "n2"],
 *   n1: ["n0"],
 *   n2: ["n0"],
 * });
 * ```
 *
 * @param nodes The nodes' ids. Order matters: "single" isolates the first node.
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

/**
 * Whether messages pass from the node at index `from` to the node at index `to`.
 */
function isLinkOpen(
  shape: PartitionShape,
  from: number,
  to: number,
  nodeCount: number,
): boolean {
  // The nodes before this index form one side, and the rest form the other.
  const boundary = shape === "single" ? 1 : Math.floor(nodeCount / 2);
  const isSameSide = (to < boundary) === (from < boundary);
  switch (shape) {
    case "majorities-ring":
      return isRingNeighbour(from, to, nodeCount);
    case "one-way": // messages cross only from the first side to the second
      return isSameSide || from < boundary;
    case "bridge": // the node at the boundary is connected to both sides
      return isSameSide || to === boundary || from === boundary;
    case "apart":
      return false;
    default: // no message crosses the boundary
      return isSameSide;
  }
}

/**
 * Whether node `to` receives messages from node `from` in a ring. Each node
 * receives from just enough neighbours to form a majority. With seven nodes,
 * these are the next two nodes and the previous node.
 */
function isRingNeighbour(from: number, to: number, nodeCount: number): boolean {
  // The node itself is one member of its majority.
  const neighbourCount = majoritySize(nodeCount) - 1;
  const stepsAhead = (from - to + nodeCount) % nodeCount;
  const stepsBehind = nodeCount - stepsAhead;
  // Split the neighbours between both directions. An odd one out is ahead.
  return stepsAhead <= Math.ceil(neighbourCount / 2) ||
    stepsBehind <= Math.floor(neighbourCount / 2);
}
