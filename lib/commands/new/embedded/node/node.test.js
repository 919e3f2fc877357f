/** Tests of single messages, on a virtual clock. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TestNode } from "@gyre/node/testing";
import { setUp } from "./node.mjs";

test("echo", async () => {
  const tested = new TestNode(setUp);
  await tested.deliver({
    src: "c1",
    body: { type: "echo", msg_id: 1, echo: "hi" },
  });
  const [reply] = tested.sent();
  assert.deepEqual(reply?.dest, "c1");
  assert.deepEqual(reply?.body.echo, "hi");
});

test("relay: times out after 500 ms", async () => {
  const tested = new TestNode(setUp);
  await tested.deliver({
    src: "c1",
    body: { type: "relay", msg_id: 1, node: "n2", echo: "hi" },
  });
  assert.deepEqual(tested.sent()[0]?.dest, "n2"); // it never replies
  await tested.advance(499);
  assert.deepEqual(tested.sent(), []);
  await tested.advance(1);
  assert.deepEqual(
    tested.sent()[0]?.body.text,
    "no reply from n2 within 500 ms",
  );
  assert.deepEqual(tested.node.pendingCount, 0);
});
