import { assertEquals } from "@std/assert";
import type { Message, SendBody } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

/** Initializes a node. Returns it with its reply. */
function launched(fields: object, id?: number): [TestNode, Message] {
  const test = new TestNode(() => {}, { init: false });
  const names = { node_id: "n2", node_ids: ["n1", "n2", "n3"] };
  const body: SendBody = { type: "init", msg_id: 1, ...names, ...fields };
  test.deliver(JSON.stringify({ id, src: "c0", dest: "n2", body }));
  return [test, test.messages[0]!];
}

Deno.test("init: `restarted` has precedence over the message number", () => {
  for (
    const [restarted, id, expected] of [
      [true, undefined, true],
      [true, 1, true],
      [false, 100, false],
      [undefined, 100, true],
      [null, 100, true],
      [undefined, 1, false],
      [undefined, undefined, false],
    ] as const
  ) {
    const [{ node }] = launched({ restarted }, id);
    assertEquals(node.isRestarted, expected, `${restarted} ${id}`);
  }
});

Deno.test("init: `mayContactPeers` is true at once with `restarted`, else after a message or 10 s", async () => {
  assertEquals(launched({ restarted: false })[0].node.mayContactPeers, true);
  const [test] = launched({});
  await test.advance(9999);
  assertEquals(test.node.mayContactPeers, false);
  await test.advance(1);
  assertEquals(test.node.mayContactPeers, true);
  const [other] = launched({});
  await other.deliver({ src: "c1", body: { type: "ping", msg_id: 1 } });
  assertEquals(other.node.mayContactPeers, true);
});

Deno.test("init: an invalid `restarted` or `max_message_bytes` gets error 12", async () => {
  for (
    const [fields, problem] of [
      [{ restarted: "no" }, `'restarted' is not true or false: "no"`],
      ...[0, 1.5, "1"].map((size) =>
        [
          { max_message_bytes: size },
          `'max_message_bytes' is not an integer from 1: ${
            JSON.stringify(size)
          }`,
        ] as const
      ),
    ] as const
  ) {
    const [test, { body }] = launched(fields);
    assertEquals([body.code, body.text], [12, `init: ${problem}`]);
    await test.deliver({ src: "c1", body: { type: "ping", msg_id: 1 } });
    assertEquals(test.messages[1]!.body.code, 11);
  }
});
