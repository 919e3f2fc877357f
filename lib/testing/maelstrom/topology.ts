/** Maelstrom's topologies for broadcast nodes. */

/** Each node's neighbours. */
export type Topology = Record<string, string[]>;

/**
 * The shape of a topology: a square grid, a line, all nodes connected ("total"),
 * or a tree with 2, 3 or 4 children per node. `tree` is the same as `tree2`.
 */
export type TopologyShape =
  | "grid"
  | "line"
  | "total"
  | "tree"
  | "tree2"
  | "tree3"
  | "tree4";

/**
 * All of Maelstrom's topology shapes, its default first. Seeded searches pick from
 * this list, so reordering it would change their runs.
 */
export const TOPOLOGY_SHAPES: readonly TopologyShape[] = [
  "grid",
  "line",
  "total",
  "tree4",
  "tree",
  "tree2",
  "tree3",
];

/**
 * Returns the neighbours of each node, as Maelstrom's `--topology` does. As in
 * Maelstrom, a line with a single node has no entry for that node.
 *
 * @example
 * ```ts
 * import { topology } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(topology("line", ["n0", "n1", "n2"]), {
 *   n0: ["n1"],
 *   n1: ["n0", "n2"],
 *   n2: ["n1"],
 * });
 * ```
 *
 * @param nodes The nodes' ids.
 */
export function topology(
  shape: TopologyShape,
  nodes: readonly string[],
): Topology {
  if (shape === "line" && nodes.length < 2) return {};
  const findNeighbours = NEIGHBOUR_FINDERS[shape];
  return Object.fromEntries(nodes.map((node, index) => {
    const ids = findNeighbours(index, nodes.length).map((i) => nodes[i]);
    return [node, ids.filter((id) => id !== undefined)];
  }));
}

/**
 * Returns the indexes of a node's neighbours. The caller must discard indexes that
 * are out of range.
 */
type FindNeighbours = (index: number, nodeCount: number) => number[];

const NEIGHBOUR_FINDERS: Record<TopologyShape, FindNeighbours> = {
  grid(index, nodeCount) {
    const width = Math.ceil(Math.sqrt(nodeCount));
    const column = index % width;
    const neighbours = [index + width, index - width];
    if (column < width - 1) neighbours.push(index + 1);
    if (column > 0) neighbours.push(index - 1);
    return neighbours;
  },
  line: (index) => [index - 1, index + 1],
  total: (index, nodeCount) =>
    range(0, nodeCount).filter((other) => other !== index),
  tree: createTreeFinder(2),
  tree2: createTreeFinder(2),
  tree3: createTreeFinder(3),
  tree4: createTreeFinder(4),
};

/** Connects each node to its parent and children in a tree that is filled row by row. */
function createTreeFinder(childrenPerNode: number): FindNeighbours {
  return (index) => {
    const parent = Math.floor((index - 1) / childrenPerNode); // -1 for the root
    // The root and the children of all earlier nodes precede this node's children.
    const firstChild = childrenPerNode * index + 1;
    return [parent, ...range(firstChild, childrenPerNode)];
  };
}

function range(start: number, length: number): number[] {
  return Array.from({ length }, (_, i) => start + i);
}
