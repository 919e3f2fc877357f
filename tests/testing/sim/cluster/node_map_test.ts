import { assertEquals, assertThrows } from "@std/assert";
import { NodeMap } from "../../../../lib/testing/sim/cluster/node_map.ts";

Deno.test("NodeMap: `require` throws for an unknown node", () => {
  const map = new NodeMap([["n0", [1]]]);
  assertEquals(map.require("n0"), [1]);
  assertThrows(() => map.require("c1"), RangeError, "there is no node 'c1'");
});
