import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { Node, retry, rpcAll, rpcQuorum } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

Deno.test("unknown options throw a TypeError", async () => {
  // deno-lint-ignore no-explicit-any -- as in plain JavaScript
  const wrong = { timeout: 5 } as any;
  const has = "has no option 'timeout'";
  assertThrows(() => new Node(wrong), TypeError, has);
  const { node } = new TestNode(() => {});
  assertThrows(() => node.on("x", () => ({}), wrong), TypeError, has);
  const body = { type: "get" };
  for (
    const call of [
      () => retry(node, () => Promise.resolve(), wrong),
      () => node.kv("lin-kv").update("x", () => 1, wrong),
      async () => await rpcAll(node, ["n2"], body, wrong),
      async () => await rpcQuorum(node, ["n2"], body, 1, wrong),
    ]
  ) await assertRejects(call, TypeError, has);
});

Deno.test("node.rpc warns once of each unknown option, and names the likely one", () => {
  const warnings: string[] = [];
  const node = new Node({
    log: (level, text) => level === "warn" && warnings.push(text),
  });
  node.connect({ send: () => {} });
  node.receive(
    '{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"]}}',
  );
  const all: object[] = [
    { timeoutMs: 5, totalMs: 9 }, // `retry` passes its options on
    { timeout: 5 },
    { timeout: 5, colour: 1 },
  ];
  for (const options of all) node.rpc("n2", { type: "x" }, () => {}, options);
  assertEquals(
    [node.pendingCount, ...warnings],
    [
      3,
      "mistake: node.rpc ignores the unknown option 'timeout': did you mean timeoutMs?",
      "mistake: node.rpc ignores the unknown option 'colour': use timeoutMs, deadline, signal, mayForward",
    ],
  );
  return node.close();
});
