import { assertEquals } from "@std/assert";
import { Linker } from "../../../lib/testing/explain/messages/linker.ts";

/** Returns the position of each message's request, or -1. */
function linked(...messages: [src: string, dest: string, body: object][]) {
  const linker = new Linker<number>();
  return messages.map(([src, dest, body], m) =>
    linker.add({ src, dest, body: { type: "tell", ...body } }, m) ?? -1
  );
}

Deno.test("a request is found by its sender, its receiver and the text of its id", () => {
  const requestOf = (id: unknown, src = "n1", dest = "n0") =>
    linked(["n0", "n1", { msg_id: 1 }], ["n0", "n1", { msg_id: 2n ** 60n }], [
      src,
      dest,
      { in_reply_to: id },
    ])[2];
  const ids = [1, "1", "01", 2, 2n ** 60n, 2n ** 60n + 1n];
  assertEquals(ids.map((id) => requestOf(id)), [0, 0, -1, -1, 1, -1]);
  assertEquals([requestOf(1, "n2"), requestOf(1, "n1", "n2")], [-1, -1]);
});

Deno.test("zero is a reply's id only if such a request exists, and its type doesn't always have it", () => {
  const zeros = { msg_id: 0, in_reply_to: 0 };
  assertEquals(
    linked(["n0", "n1", zeros], ["n1", "n0", zeros], ["n1", "n0", {
      ...zeros,
      type: "ack",
    }]),
    [-1, -1, 0],
  );
});
