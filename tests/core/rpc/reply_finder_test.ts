import { assertEquals } from "@std/assert";
import {
  findReplyIn,
  ReplyFinder,
} from "../../../lib/core/rpc/reply_finder.ts";
import fc from "../../support/fast_check.ts";

/** Values whose keys and strings look like the fields of a reply. */
const misleading = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.nat(99),
    fc.constantFrom("n2", "ü", "\\", '","src":"n3', "]}", "{:", 1.5, null),
    fc.array(tie("value"), { maxLength: 3 }),
    tie("object"),
  ),
  object: fc.dictionary(
    fc.constantFrom<string>("src", "body", "in_reply_to", "other"),
    tie("value"),
  ),
})).object;

Deno.test("ReplyFinder: it finds what JSON.parse finds, however the line is cut into reads", async () => {
  const message = fc.oneof(
    misleading,
    fc.tuple(misleading, misleading, misleading, fc.nat()).map((
      [before, inside, after, id],
    ) => ({
      ...before,
      body: { in_reply_to: id, ...inside },
      src: "n2",
      ...after,
    })),
  );
  await fc.assert(
    fc.property(message, fc.nat(), fc.nat(2), (value, cut, indent) => {
      const line = JSON.stringify(value, null, indent);
      const { src, body } = JSON.parse(line);
      const inReplyTo = body?.in_reply_to;
      const isReply = typeof src === "string" && Number.isInteger(inReplyTo);
      const bytes = new TextEncoder().encode(line);
      const finder = new ReplyFinder();
      finder.add(bytes.subarray(0, cut % bytes.length));
      assertEquals(finder.address, undefined);
      finder.add(bytes.subarray(cut % bytes.length));
      assertEquals(finder.address, isReply ? { src, inReplyTo } : undefined);
    }),
    { numRuns: 1000 },
  );
});

Deno.test("ReplyFinder: only the object at the start of a line counts", () => {
  const reply = '{"src":"n2","body":{"in_reply_to":7}}';
  const other = '{"src":"n3","body":{"in_reply_to":8}}';
  assertEquals(findReplyIn(` ${reply}${other}`), { src: "n2", inReplyTo: 7 });
  assertEquals(findReplyIn(`${reply.slice(0, -1)},"body":{}}`), undefined);
  assertEquals(findReplyIn(`got ${reply}`), undefined);
  assertEquals(findReplyIn(`[${reply.slice(1, -1)}]`), undefined);
});

Deno.test("ReplyFinder: it reads the longest name of a destination", () => {
  const line = `{"src":"${"\\u00fc".repeat(255)}","body":{"in_reply_to":7}}`;
  assertEquals(findReplyIn(line)?.src, "ü".repeat(255));
});
