/** The graph in which the checkers of transactions look for cycles. */
import { assert, assertEquals } from "@std/assert";
import fc from "../../../support/fast_check.ts";
import { Graph } from "../../../../lib/testing/checkers/txn/graph.ts";

const VERTICES = Array.from({ length: 8 }, (_, i) => i);
const edge = fc.tuple(fc.nat(7), fc.nat(7));
const edges = fc.array(edge, { maxLength: 12 });

/** Distances from a vertex to all reachable ones, itself included, by a simple algorithm. */
function distances(edges: [number, number][], from: number) {
  const lengths = new Map<number, number>();
  let reached = [from];
  for (let length = 1; length <= VERTICES.length; length++) {
    reached = edges.filter(([a]) => reached.includes(a)).map(([, b]) => b);
    for (const to of reached) {
      if (!lengths.has(to)) lengths.set(to, length);
    }
  }
  return lengths;
}

Deno.test("graph: `shortestPath` and `shortestCycle` return shortest paths of existing edges", async () => {
  await fc.assert(fc.property(edges, fc.nat(9), (edges, most) => {
    const graph = new Graph<number, { from: number; to: number }>();
    for (const [from, to] of edges) graph.add(from, to, { from, to });
    let shortest = Infinity;
    for (const from of VERTICES) {
      const lengths = distances(edges, from);
      shortest = Math.min(shortest, lengths.get(from) ?? Infinity);
      for (const to of VERTICES) {
        const length = lengths.get(to);
        assertEquals(graph.shortestPath(from, to)?.length, length);
        assertEquals(graph.reaches(from, to), length !== undefined);
        const isWithin = length !== undefined && length <= most;
        const within = graph.shortestPath(from, to, most);
        assertEquals(within?.length, isWithin ? length : undefined);
      }
    }
    const cycle = graph.shortestCycle();
    assertEquals(cycle?.length ?? Infinity, shortest);
    cycle?.forEach(({ from, to }, i) => {
      assert(edges.some(([a, b]) => a === from && b === to));
      assertEquals(to, cycle[(i + 1) % cycle.length]!.from);
    });
  }));
});

Deno.test("graph: `components` returns the strongly connected components that contain a cycle", async () => {
  await fc.assert(fc.property(edges, (edges) => {
    const graph = new Graph<number, undefined>();
    for (const [from, to] of edges) graph.add(from, to, undefined);
    const components = graph.cyclicComponents();
    const of = (vertex: number) =>
      components.filter((component) => component.includes(vertex));
    for (const a of VERTICES) {
      assertEquals(of(a).length, graph.reaches(a, a) ? 1 : 0);
      for (const b of VERTICES) {
        const isOne = graph.reaches(a, b) && graph.reaches(b, a);
        assertEquals(of(a).length > 0 && of(a)[0] === of(b)[0], isOne);
      }
    }
  }));
});
