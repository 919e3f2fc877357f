import { assertEquals } from "@std/assert";
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const TIMEOUTS = {
  "election-timeout": "400",
  heartbeat: "50",
  "request-timeout": "2000",
};

/** Starts a subcommand's node as a cluster of one; returns a function that sends a request. */
async function alone(name: string, values: Record<string, string>) {
  const setUp = await SUBCOMMANDS[name]!.load({ ...TIMEOUTS, ...values });
  const test = new TestNode(setUp, { nodeIds: ["n1"] });
  let msgId = 0;
  return async (body: { type: string; [field: string]: unknown }) => {
    test.sent();
    await test.deliver({ src: "c1", body: { ...body, msg_id: ++msgId } });
    await test.advance(200);
    const { msg_id: _, in_reply_to: __, ...answer } = test.sent()[0]!.body;
    return answer;
  };
}

Deno.test("kafka --log raft: offsets have no gaps, and committed offsets only increase", async () => {
  const ask = await alone("kafka", { log: "raft" });
  for (const [offset, msg] of ["a", "b", "c"].entries()) {
    assertEquals(await ask({ type: "send", key: "k", msg }), {
      type: "send_ok",
      offset,
    });
  }
  assertEquals(await ask({ type: "send", key: "l", msg: null }), {
    type: "send_ok",
    offset: 0,
  });
  assertEquals(
    await ask({ type: "poll", offsets: { k: 1, l: 0, m: 0, n: -1 } }),
    {
      type: "poll_ok",
      msgs: { k: [[1, "b"], [2, "c"]], l: [[0, null]] },
    },
  );
  await ask({ type: "commit_offsets", offsets: { k: 2 } });
  await ask({ type: "commit_offsets", offsets: { k: 1, l: 0 } });
  assertEquals(
    await ask({ type: "list_committed_offsets", keys: ["k", "l", "m"] }),
    { type: "list_committed_offsets_ok", offsets: { k: 2, l: 0 } },
  );
  for (
    const body of [
      { type: "send", key: 1, msg: 1 },
      { type: "poll", offsets: [] },
      { type: "commit_offsets", offsets: { k: "1" } },
      { type: "list_committed_offsets" },
    ]
  ) assertEquals((await ask(body)).code, 12, body.type);
});

Deno.test("txn-list-append: a transaction's operations run in order, and reads see its own appends", async () => {
  const ask = await alone("txn-list-append", {});
  const txn = async (...txn: unknown[]) =>
    (await ask({ type: "txn", txn }))["txn"];
  assertEquals(await txn(["r", 1, null]), [["r", 1, null]]);
  assertEquals(
    await txn(
      ["append", 1, "a"],
      ["r", 1, null],
      ["append", 1, "b"],
      ["append", { x: [1] }, null],
      ["r", { x: [1] }, null],
    ),
    [
      ["append", 1, "a"],
      ["r", 1, ["a"]],
      ["append", 1, "b"],
      ["append", { x: [1] }, null],
      ["r", { x: [1] }, [null]],
    ],
  );
  assertEquals(await txn(["r", 1, null]), [["r", 1, ["a", "b"]]]);
  assertEquals((await ask({ type: "txn", txn: [["w", 1, 2]] })).code, 12);
  assertEquals((await ask({ type: "txn" })).code, 12);
});

Deno.test("txn-rw-register --on raft: reads see earlier writes, also of the same transaction", async () => {
  const ask = await alone("txn-rw-register", { on: "raft" });
  const txn = [["w", 1, "a"], ["r", 1, null], ["w", 1, "b"], ["r", 2, null]];
  assertEquals(await ask({ type: "txn", txn }), {
    type: "txn_ok",
    txn: [["w", 1, "a"], ["r", 1, "a"], ["w", 1, "b"], ["r", 2, null]],
  });
  assertEquals(await ask({ type: "txn", txn: [["r", 1, null]] }), {
    type: "txn_ok",
    txn: [["r", 1, "b"]],
  });
  assertEquals(
    (await ask({ type: "txn", txn: [["append", 1, 2]] })).code,
    12,
  );
});

Deno.test("lin-kv: errors name the missing key, or both values", async () => {
  const ask = await alone("lin-kv", {});
  assertEquals(
    (await ask({ type: "read", key: "k" }))["text"],
    'key "k" does not exist',
  );
  await ask({ type: "write", key: "k", value: 1 });
  assertEquals(
    (await ask({ type: "cas", key: "k", from: 2, to: 3 }))["text"],
    "the current value is 1, not 2",
  );
});
