import { assertEquals } from "@std/assert";
import {
  type AnyNode,
  type LogLevel,
  Node,
} from "../../../lib/core/node/node.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Returns the texts of the warnings in a log. */
function warnings(logged: readonly [LogLevel, string][]): string[] {
  return logged.filter(([level]) => level === "warn").map(([, text]) => text);
}

Deno.test("reading nodeId, nodeIds or peers before init logs one warning", () => {
  for (const property of ["nodeId", "nodeIds", "peers"] as const) {
    const { logged } = new TestNode((node) => {
      const ids = [...node[property]];
      assertEquals(ids.length, 0);
      assertEquals([...node.nodeIds, ...node.nodeId], []);
    });
    assertEquals(warnings(logged), [
      `node.${property} was read before init, when it is empty: read it in a handler, such as that of "init", not while the node is set up`,
    ]);
  }
});

Deno.test("the warning about reading nodeIds too early is logged once a transport is connected", () => {
  const logged: [LogLevel, string][] = [];
  const node = new Node();
  assertEquals(node.nodeIds, []);
  const transport = {
    send() {},
    log: (level: LogLevel, text: string) => logged.push([level, text]),
  };
  node.connect(transport);
  node.connect(transport);
  assertEquals(warnings(logged).length, 1);
});

Deno.test("reading nodeId in a handler or in the log function causes no warning", async () => {
  const lines: string[] = [];
  const test: TestNode = new TestNode((node: AnyNode) => {
    node.on("init", () => void node.nodeIds);
    node.on("ids", () => ({ ids: [node.nodeId, ...node.nodeIds] }));
  }, {
    log: (_, text) => lines.push(`${test?.node.nodeId}: ${text}`),
    nodeIds: ["n1"],
    init: false,
  });
  test.node.receive("no message"); // is logged
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] };
  await test.deliver({ src: "c0", body: init });
  await test.deliver({ src: "c1", body: { type: "ids", msg_id: 1 } });
  assertEquals(test.sent().at(-1)!.body.ids, ["n1", "n1"]);
  assertEquals(lines.filter((line) => line.includes("before init")), []);
});
