/** Which messages of a replay count as equal to those of the run. */
import { assert, assertEquals } from "@std/assert";
import { contentOf } from "../../../lib/tools/debugging/pairing.ts";

Deno.test("the order of a list doesn't count in a request, or in the reply to a read", () => {
  for (
    const body of [{ type: "gossip" }, { type: "read_ok", in_reply_to: 1 }]
  ) {
    assertEquals(
      contentOf({ ...body, msg_id: 1, values: [1, 2] }),
      contentOf({ values: [2, 1], msg_id: 2, ...body }),
    );
  }
});

Deno.test("the order of a list counts in any other reply", () => {
  const reply = { type: "txn_ok", in_reply_to: 1 };
  const [read, write] = [["r", 1, null], ["w", 1, 2]];
  assert(
    contentOf({ ...reply, txn: [read, write] }) !==
      contentOf({ ...reply, txn: [write, read] }),
  );
});

Deno.test("a reply with a malformed msg_id differs from a correct one", () => {
  const [none, integer, text] = [{}, { msg_id: 1 }, { msg_id: "1" }].map((
    id: object,
  ) => contentOf({ type: "echo_ok", in_reply_to: 1, ...id }));
  assertEquals([none === integer, text === integer], [true, false]);
});

Deno.test("a message's content may have a key named toString", () => {
  const body = { type: "gossip", counts: { toString: 1 } };
  assert(contentOf(body) !== contentOf({ ...body, counts: { toString: 2 } }));
});
