/** Tests of single messages, on a virtual clock. */
import assert from "node:assert/strict";
import { TestNode } from "@gyre/node/testing";
import { setUp } from "./node.ts";

Deno.test("echo", async () => {
  const test = new TestNode(setUp);
  await test.deliver({
    src: "c1",
    body: { type: "echo", msg_id: 1, echo: "hi" },
  });
  const [reply] = test.sent();
  assert.deepEqual(reply?.dest, "c1");
  assert.deepEqual(reply?.body.echo, "hi");
});

Deno.test("relay: times out after 500 ms", async () => {
  const test = new TestNode(setUp);
  await test.deliver({
    src: "c1",
    body: { type: "relay", msg_id: 1, node: "n2", echo: "hi" },
  });
  assert.deepEqual(test.sent()[0]?.dest, "n2"); // it never replies
  await test.advance(499);
  assert.deepEqual(test.sent(), []);
  await test.advance(1);
  assert.deepEqual(test.sent()[0]?.body.text, "no reply from n2 within 500 ms");
  assert.deepEqual(test.node.pendingCount, 0);
});
