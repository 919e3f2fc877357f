import { assert, assertEquals } from "@std/assert";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const nodeIn = (nodeIds: string[]) =>
  new TestNode(() => {}, { nodeId: "n1", nodeIds }).node;

Deno.test("peers are the other nodes, in the order of init", () => {
  const node = nodeIn(["n3", "n1", "n2"]);
  assertEquals(node.peers, ["n3", "n2"]);
  assert(Object.isFrozen(node.peers));
  assertEquals(nodeIn(["n1"]).peers, []);
});

Deno.test("a program that assigns to node.peers keeps its own list, also after init", () => {
  const own: string[] = [];
  const { node } = new TestNode((node) => {
    node.peers = own;
  });
  own.push("n3");
  assertEquals(node.peers, ["n3"]);
  node.peers = ["n2"];
  assertEquals(node.peers, ["n2"]);
});
