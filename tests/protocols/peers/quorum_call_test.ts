import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { QuorumCall } from "../../../lib/protocols/peers/quorum_call.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const REQUEST = { dests: ["n2", "n3"], body: { type: "ask" }, quorumSize: 1 };

Deno.test("QuorumCall: with an aborted signal, it sends nothing and rejects with the reason as the cause", async () => {
  const test = new TestNode(() => {});
  const call = new QuorumCall(test.node, REQUEST, {
    signal: AbortSignal.abort("enough"),
  });
  const { cause } = await assertRejects(
    () => call.start(),
    Error,
    "RPCs cancelled: aborted",
  );
  assertEquals([cause, test.sent()], ["enough", []]);
});

Deno.test("QuorumCall: rejects an unknown option", () => {
  const { node } = new TestNode(() => {});
  assertThrows(
    () => new QuorumCall(node, REQUEST, { timeout: 1 } as never),
    TypeError,
    "an RPC to several nodes",
  );
});

Deno.test("QuorumCall: rejects an undefined node id with the same error as `node.rpc`", async () => {
  const { node } = new TestNode(() => {});
  const dest = undefined as never;
  const expected = assertThrows(() => node.rpc(dest, REQUEST.body, () => {}));
  const call = new QuorumCall(node, { ...REQUEST, dests: [dest] }, {});
  const actual = await assertRejects(() => call.start());
  assertEquals(String(actual), String(expected));
});
