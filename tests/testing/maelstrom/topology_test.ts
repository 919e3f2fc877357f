/** Maelstrom's topologies. */
import { assertEquals } from "@std/assert";
import {
  topology,
  TOPOLOGY_SHAPES,
} from "../../../lib/testing/maelstrom/topology.ts";

Deno.test("topology: each shape lists the neighbours of five nodes in Maelstrom's order", () => {
  const shapes = TOPOLOGY_SHAPES.map((shape) => {
    const neighbours = Object.values(topology(shape, [..."abcde"]));
    return [shape, neighbours.map((ids) => ids.join(""))];
  });
  assertEquals(Object.fromEntries(shapes), {
    grid: ["db", "eca", "b", "ae", "bd"],
    line: ["b", "ac", "bd", "ce", "d"],
    total: ["bcde", "acde", "abde", "abce", "abcd"],
    tree: ["bc", "ade", "a", "b", "b"],
    tree2: ["bc", "ade", "a", "b", "b"],
    tree3: ["bcd", "ae", "a", "a", "b"],
    tree4: ["bcde", "a", "a", "a", "a"],
  });
});

Deno.test("topology: only a line leaves out a single node", () => {
  assertEquals(topology("line", ["a"]), {});
  assertEquals(topology("grid", ["a"]), { a: [] });
  assertEquals(topology("line", ["a", "b"]), { a: ["b"], b: ["a"] });
});
