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

/** All of Maelstrom's topology shapes, its default first. */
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
 * Returns the neighbours of each node, as Maelstrom's `--topology` does.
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
  // Maelstrom's line of a single node is empty.
  if (shape === "line" && nodes.length < 2) return {};
  const neighbours = NEIGHBOURS[shape];
  return Object.fromEntries(
    nodes.map((node, i) => [
      node,
      neighbours(i, nodes.length).flatMap((j) => nodes[j] ?? []),
    ]),
  );
}

/** Indexes of a node's neighbours, by shape. Some may not exist. */
const NEIGHBOURS: Record<TopologyShape, (i: number, n: number) => number[]> = {
  grid(i, n) {
    const side = Math.ceil(Math.sqrt(n));
    return [
      i + side,
      i - side,
      ...(i + 1) % side === 0 ? [] : [i + 1],
      ...i % side === 0 ? [] : [i - 1],
    ];
  },
  line: (i) => [i - 1, i + 1],
  total: (i, n) =>
    Array.from({ length: n }, (_, j) => j).filter((j) => j !== i),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

/** A node's parent and children in a tree that is filled row by row. */
function tree(branches: number): (i: number) => number[] {
  return (i) => [
    ...i === 0 ? [] : [Math.floor((i - 1) / branches)],
    ...Array.from({ length: branches }, (_, j) => branches * i + j + 1),
  ];
}
