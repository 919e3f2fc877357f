import { assertEquals } from "@std/assert";
import {
  callbacksWithPromises,
  linKvProxy,
  txnListAppendProxy,
} from "../../../../lib/testing/sim/scenarios/nodes.ts";
import { type Body, TestNode } from "../../../../lib/testing/unit/mod.ts";

const FIRE = {
  type: "send_fire_forget",
  target: "n2",
  payload: { type: "ping" },
};

/** Sends a client's request, and returns the reply without its ids. */
async function ask(
  test: TestNode,
  body: Body,
): Promise<Record<string, unknown>> {
  await test.deliver({ src: "c1", body: { ...body, msg_id: 1 } });
  const { msg_id: _id, in_reply_to: _to, ...reply } = test.sent().at(-1)!.body;
  return reply;
}

Deno.test("callbacksWithPromises: an RPC gets a random share of the timeout", async () => {
  const test = new TestNode(callbacksWithPromises, {
    random: () => 0.25,
    rpcTimeoutMs: 100,
  });
  assertEquals(await ask(test, FIRE), {
    type: "send_fire_forget_ok",
    pending: 1,
  });
  await test.advance(24);
  assertEquals((await ask(test, { type: "pending_count" })).count, 1);
  await test.advance(1);
  assertEquals((await ask(test, { type: "stats" })).pending, 0);
  assertEquals((await ask(test, { type: "echo", echo: 7 })).echo, 7);
});

Deno.test("callbacksWithPromises: the client gets the error of a refused RPC", async () => {
  const test = new TestNode(callbacksWithPromises, {
    random: () => 0.5,
    maxPending: 1,
  });
  await ask(test, FIRE);
  assertEquals((await ask(test, FIRE)).code, 11);
});

Deno.test("callbacksWithPromises: an abort cancels the RPCs since the signal was replaced", async () => {
  let draws: number[] = [];
  const test = new TestNode(callbacksWithPromises, {
    random: () => draws.shift() ?? 0.5,
  });
  const pendingAfter = async ({ replace = 0, abort = 0 }) => {
    draws = [0.5, replace, abort];
    await ask(test, FIRE);
    return test.node.pendingCount;
  };
  assertEquals(await pendingAfter({ replace: 0.09, abort: 0.5 }), 1);
  assertEquals(await pendingAfter({ replace: 0.1 }), 2);
  assertEquals(await pendingAfter({ replace: 0.09, abort: 0.49 }), 1);
});

Deno.test("linKvProxy: forwards writes, compare-and-sets and reads", async () => {
  const test = new TestNode(linKvProxy);
  assertEquals(await ask(test, { type: "write", key: 1, value: 2 }), {
    type: "write_ok",
  });
  assertEquals(await ask(test, { type: "cas", key: 1, from: 2, to: 3 }), {
    type: "cas_ok",
  });
  assertEquals(await ask(test, { type: "read", key: 1 }), {
    type: "read_ok",
    value: 3,
  });
});

Deno.test("txnListAppendProxy: a transaction reads earlier appends, and its own", async () => {
  const test = new TestNode(txnListAppendProxy);
  await ask(test, { type: "txn", txn: [["append", 1, 5]] });
  const { txn } = await ask(test, {
    type: "txn",
    txn: [["append", 1, 6], ["r", 1, null], ["r", 2, null]],
  });
  assertEquals(txn, [["append", 1, 6], ["r", 1, [5, 6]], ["r", 2, null]]);
});
