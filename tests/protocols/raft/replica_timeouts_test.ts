/** How long Raft nodes keep a client's request before they reply with an error. */
import { assert, assertEquals } from "@std/assert";
import { linKv, txnListAppend } from "../../../lib/mod.ts";
import type { SetUp } from "../../../lib/core/stdio/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const WRITE = { type: "write", key: 1, value: 2, msg_id: 1 };
const TXN = { type: "txn", txn: [["append", 1, 2]], msg_id: 1 };

/** Creates the first of three nodes and sends it a client's request. */
async function asked(setUp: SetUp, body: typeof WRITE | typeof TXN) {
  const test = new TestNode((node) => setUp(node), {
    nodeId: "n1",
    nodeIds: ["n1", "n2", "n3"],
  });
  await test.deliver({ src: "c1", body });
  return test;
}

/** Waits for the reply to the client; returns its time and error code. */
async function reply(test: TestNode) {
  for (;;) {
    const found = test.sent().find(({ dest }) => dest === "c1");
    if (found) return { at: test.node.now(), code: found.body["code"] };
    assert(test.node.now() < 10_000, "no reply");
    await test.advance(10);
  }
}

/** Sends the votes of n2 until the node is the leader. */
async function elect(test: TestNode) {
  for (;;) {
    const request = test.sent().findLast(({ body }) =>
      body.type === "requestVote"
    );
    if (request) {
      const { from: to, term, preVote } = request.body;
      const body = {
        ...{ type: "requestVoteReply", from: "n2/0", to, term },
        ...{ preVote, voteGranted: true },
      };
      await test.deliver({ src: "n2", body });
      if (!preVote) return;
    }
    await test.advance(10);
  }
}

Deno.test("lin-kv: without a leader, a request fails with the definite error 11 within 1 s", async () => {
  const { at, code } = await reply(await asked(linKv, WRITE));
  assertEquals(code, 11);
  assert(at > 700 && at < 1000, `after ${at} ms`);
});

Deno.test("txn-list-append: without a leader, a request fails with error 11 after 2 s", async () => {
  const { at, code } = await reply(await asked(txnListAppend, TXN));
  assertEquals(code, 11);
  assert(at > 1800 && at <= 2000, `after ${at} ms`);
});

Deno.test("txn-list-append: a request times out 2 s after its arrival, even if a leader is elected later", async () => {
  const test = await asked(txnListAppend, TXN);
  await test.advance(1500);
  await elect(test);
  const { at, code } = await reply(test);
  assertEquals(code, 0); // the entry may still be committed
  assert(at > 1900 && at <= 2010, `after ${at} ms`);
});

Deno.test("lin-kv: a request that a leader has accepted times out after 2 s", async () => {
  const test = await asked(linKv, WRITE);
  await test.advance(500);
  await elect(test);
  const { at, code } = await reply(test);
  assertEquals(code, 0);
  assert(at > 1900 && at <= 2010, `after ${at} ms`);
});
