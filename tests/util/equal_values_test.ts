import { assertEquals } from "@std/assert";
import { TestNode } from "../../lib/testing/unit/mod.ts";
import { broadcast } from "../../lib/protocols/solutions/broadcast.ts";
import { gSet } from "../../lib/protocols/solutions/g_set.ts";
import { txnRwRegister } from "../../lib/protocols/solutions/txn_rw_register.ts";

const ONE = { a: 1, b: [{ c: 2, d: 3 }] };
const SAME = { b: [{ d: 3, c: 2 }], a: 1 };

Deno.test("g-set and broadcast treat objects with a different key order as the same element", async () => {
  for (
    const [setUp, type, field, read] of [
      [gSet, "add", "element", "value"],
      [broadcast, "broadcast", "message", "messages"],
    ] as const
  ) {
    const test = new TestNode((node) => setUp(node));
    for (const value of [ONE, SAME]) {
      const body = { type, msg_id: 1, [field]: value };
      await test.deliver({ src: "c1", body });
    }
    await test.deliver({ src: "c1", body: { type: "read", msg_id: 2 } });
    assertEquals(test.messages.at(-1)!.body[read], [ONE]);
  }
});

Deno.test("txn-rw-register treats objects with a different key order as the same key", async () => {
  const test = new TestNode(txnRwRegister);
  const txn = [["w", ONE, 1], ["r", SAME, null]];
  await test.deliver({ src: "c1", body: { type: "txn", msg_id: 1, txn } });
  assertEquals(test.messages.at(-1)!.body["txn"], [
    ["w", ONE, 1],
    ["r", SAME, 1],
  ]);
});
