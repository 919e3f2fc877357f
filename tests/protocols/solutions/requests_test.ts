/** The solutions' replies to invalid requests. */
import { assertEquals } from "@std/assert";
import type { AnyNode, SendBody } from "../../../lib/core/node/node.ts";
import {
  broadcast,
  callbacks,
  gCounter,
  gSet,
  kafka,
  linKv,
  pnCounter,
  txnRwRegister,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Asserts that a request is refused as malformed, with its type and this text. */
async function assertRefused(
  setUp: (node: AnyNode) => void,
  request: SendBody,
  text: string,
): Promise<void> {
  const test = new TestNode(setUp);
  await test.deliver({ src: "c1", body: { ...request, msg_id: 1 } });
  const reply = test.sent().find(({ dest }) => dest === "c1")?.body;
  assertEquals(
    [reply?.["code"], reply?.["text"]],
    [12, `${request.type}: ${text}`],
  );
}

Deno.test("solutions: a missing field is named", async () => {
  await assertRefused(broadcast, { type: "broadcast" }, "'message' is missing");
  await assertRefused(gSet, { type: "add" }, "'element' is missing");
  await assertRefused(linKv, { type: "read" }, "'key' is missing");
  await assertRefused(kafka, { type: "send", key: "k" }, "'msg' is missing");
});

Deno.test("counters: a delta is an integer, and not negative if the counter only grows", async () => {
  await assertRefused(
    pnCounter,
    { type: "add", delta: 0.5 },
    "'delta' must be an integer, got 0.5",
  );
  await assertRefused(
    gCounter,
    { type: "add", delta: -1 },
    "'delta' must be an integer from 0, got -1",
  );
});

Deno.test("kafka: keys are strings, and all offsets are integers", async () => {
  await assertRefused(
    kafka,
    { type: "send", key: 1 },
    "'key' must be a string, got 1",
  );
  await assertRefused(
    kafka,
    { type: "list_committed_offsets", keys: 1 },
    "'keys' must be a list, got 1",
  );
  await assertRefused(
    kafka,
    { type: "poll", offsets: { k: 1, l: 0.5 } },
    `'offsets' must be an object with an integer for each key, got an object`,
  );
});

Deno.test("transactions: each operation is a read or a write with three parts", async () => {
  await assertRefused(
    txnRwRegister,
    { type: "txn", txn: 1 },
    "'txn' must be a list of operations, got 1",
  );
  for (const json of ['"raw"', '["r",1]', '["append",1,2]']) {
    await assertRefused(
      txnRwRegister,
      { type: "txn", txn: [JSON.parse(json)] },
      `an operation must be ["r", key, null] or ["w", key, value], got ${json}`,
    );
  }
});

Deno.test("callbacks: an RPC needs a target, and a request as its payload", async () => {
  const refuses = (target: unknown, payload: unknown, text: string) =>
    assertRefused(
      callbacks,
      { type: "send_fire_forget", target, payload },
      text,
    );
  await refuses(1, {}, "'target' must be a node id, got 1");
  await refuses("", {}, `'target' must be a node id, got ""`);
  await refuses("n2", 1, "'payload' must be an object, got 1");
  await refuses("n2", { type: 1 }, "'payload.type' must be a string, got 1");
  await refuses(
    "n2",
    { type: "echo", in_reply_to: 0 },
    "'payload' must be a request, but has 'in_reply_to'",
  );
});
