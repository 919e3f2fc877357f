import { assertEquals } from "@std/assert";
import {
  asksForReply,
  isReply,
  isReplyLike,
  Linker,
} from "../../../../lib/testing/causes/messages/linker.ts";
import { createMessage } from "../../../support/explain/scripted_run.ts";

/** Returns the position of each message's request, or -1. */
function linked(...messages: [src: string, dest: string, body: object][]) {
  const linker = new Linker<number>();
  return messages.map(([src, dest, body], m) =>
    linker.add({ src, dest, body: { type: "tell", ...body } }, m) ?? -1
  );
}

Deno.test("a request is found by its sender, its receiver and the text of its id", () => {
  const requestOf = (id: unknown, src = "n1", dest = "n0") =>
    linked(
      ["n0", "n1", { msg_id: 1 }],
      ["n0", "n1", { msg_id: 2n ** 60n }],
      [src, dest, { in_reply_to: id }],
    )[2];
  const ids = [1, "1", "01", 2, 2n ** 60n, 2n ** 60n + 1n];
  assertEquals(ids.map((id) => requestOf(id)), [0, 0, -1, -1, 1, -1]);
  assertEquals([requestOf(1, "n2"), requestOf(1, "n1", "n2")], [-1, -1]);
});

Deno.test("zero is a reply's id only if such a request exists, and its type doesn't always have it", () => {
  const zeros = { msg_id: 0, in_reply_to: 0 };
  assertEquals(
    linked(
      ["n0", "n1", zeros],
      ["n1", "n0", zeros],
      ["n1", "n0", {
        ...zeros,
        type: "ack",
      }],
    ),
    [-1, -1, 0],
  );
});

Deno.test("a client accepts the id 0, but no id as a string", () => {
  const replies = [0, "0"].map((id) =>
    linked(["c1", "n0", { msg_id: 0 }], ["n0", "c1", { in_reply_to: id }])[1]
  );
  assertEquals(replies, [0, -1]);
});

Deno.test("a stray reply doesn't keep later ones with a reply's type or a real id from being linked", () => {
  for (
    const reply of [{ type: "tell_ok", in_reply_to: 0 }, { in_reply_to: 5 }]
  ) {
    const request = { msg_id: reply.in_reply_to };
    assertEquals(
      linked(["n1", "n0", reply], ["n0", "n1", request], ["n1", "n0", reply]),
      [-1, -1, 1],
    );
  }
});

Deno.test("a reply is no request, even if it has an id", () => {
  const reply = { msg_id: 1, in_reply_to: 9 };
  assertEquals(linked(["n0", "n1", reply], ["n1", "n0", { in_reply_to: 1 }]), [
    -1,
    -1,
  ]);
  assertEquals(
    [reply, { msg_id: 0 }, {}].map((body) => asksForReply(createMessage(body))),
    [false, true, false],
  );
});

Deno.test("nothing is stored without an id or a value", () => {
  const linker = new Linker<string>();
  const messages = [createMessage({ msg_id: 1 }), createMessage()];
  for (const message of messages) {
    linker.add(message, "first");
    linker.add(message, undefined);
  }
  assertEquals(messages.map((message) => linker.get(message)), [
    "first",
    undefined,
  ]);
});

Deno.test("only error and the types that end in _ok are answers by their name", () => {
  const types = ["a_ok", "error", "a_okay", "errors", "no_error"];
  assertEquals(types.filter((type) => isReplyLike({ body: { type } })), [
    "a_ok",
    "error",
  ]);
});

Deno.test("a message with the in_reply_to 0 is a reply only if it has a request", () => {
  const { body } = createMessage({ in_reply_to: 0 });
  assertEquals(
    [isReply({ body }), isReply({ body, request: 0 })],
    [false, true],
  );
});
