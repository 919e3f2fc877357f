import { assert, assertEquals } from "@std/assert";
import { Node } from "../../../lib/mod.ts";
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

Deno.test("a subclass may declare its own peers, with or without `override`", () => {
  const own = ["n9"];
  const classes = [
    class extends Node {
      peers: string[] = own;
    },
    class extends Node {
      override readonly peers = own;
    },
    class extends Node {
      constructor(readonly peers: string[] = own) {
        super();
      }
    },
    class extends Node {
      get peers() {
        return own;
      }
    },
    class extends Node {
      override get peers() {
        return [...super.peers, ...own];
      }
    },
  ];
  for (const Subclass of classes) assertEquals(new Subclass().peers, own);
});
