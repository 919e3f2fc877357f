import { assertEquals } from "@std/assert";
import type { Body, RpcCallback } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Creates a node that has sent one RPC to n2 for each of `options`. */
function asking(...options: { mayForward?: boolean }[]) {
  const test = new TestNode(() => {});
  const replies: [code: number | undefined, value: unknown][] = [];
  const callback: RpcCallback<Body> = (error, body) =>
    replies.push([error?.code, body?.["value"]]);
  const ids = options.map((one) =>
    test.node.rpc("n2", { type: "get" }, callback, one)
  );
  const reply = (src: string, id: number, value: number) => {
    const body = { type: "get_ok", in_reply_to: id, value };
    return test.deliver({ src, body });
  };
  return { test, ids, replies, reply };
}

Deno.test("rpc: a reply from another node is accepted only with `mayForward`", async () => {
  const { test, ids, replies, reply } = asking({}, { mayForward: true });
  for (const id of ids) await reply("n3", id, id);
  assertEquals(replies, [[undefined, ids[1]]]);
  await reply("n2", ids[0]!, 7);
  assertEquals(replies[1], [undefined, 7]);
  const { replied, stray, pending } = test.node.stats();
  assertEquals([replied, stray, pending], [2, 1, 0]);
});

Deno.test("rpc: with `mayForward`, the receiver itself can reply, and the RPC can time out", async () => {
  const mayForward = { mayForward: true };
  const { test, ids: [first, second], replies, reply } = asking(
    mayForward,
    mayForward,
  );
  await reply("n2", first!, 1);
  await test.advance(2000);
  assertEquals(replies, [[undefined, 1], [0, undefined]]);
  await reply("n2", second!, 2);
  assertEquals(test.node.stats().late, 1);
});

Deno.test("rpc: with `mayForward`, only the first reply settles the RPC", async () => {
  const { test, ids: [id], replies, reply } = asking({ mayForward: true });
  await reply("n3", id!, 1);
  await reply("n3", id!, 1);
  await reply("n2", id!, 2);
  assertEquals(replies, [[undefined, 1]]);
  const { duplicate, stray } = test.node.stats();
  assertEquals([duplicate, stray], [1, 1]);
});

Deno.test("rpc: `mayForward` works with a promise and a signal", async () => {
  const test = new TestNode((node) => {
    node.on("ask", async () => {
      const { signal } = new AbortController();
      const options = { mayForward: true, signal };
      const { value } = await node.rpc("n2", { type: "get" }, options);
      return { value };
    });
  });
  await test.deliver({ src: "c1", body: { type: "ask", msg_id: 1 } });
  const in_reply_to = test.sent()[0]!.body.msg_id!;
  const body = { type: "get_ok", in_reply_to, value: 5 };
  await test.deliver({ src: "n3", body });
  assertEquals(test.sent()[0]!.body["value"], 5);
});
