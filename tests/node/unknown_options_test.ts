import { assertRejects, assertThrows } from "@std/assert";
import { Node, retry, rpcAll, rpcQuorum } from "../../lib/mod.ts";
import { TestNode } from "../../lib/testing/mod.ts";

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
