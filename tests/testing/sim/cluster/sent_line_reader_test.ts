import { assert, assertEquals } from "@std/assert";
import { SentLineReader } from "../../../../lib/testing/sim/cluster/sent_line_reader.ts";

function line(body: object, fields: object = {}): string {
  return JSON.stringify({
    src: "n0",
    dest: "n1",
    body: { type: "a", ...body },
    ...fields,
  });
}

Deno.test("SentLineReader: doesn't parse usual requests, and counts those without an id", () => {
  const reader = new SentLineReader("n0", 7);
  for (const sent of [line({ msg_id: 7 }), line({}), line({ msg_id: 9 })]) {
    assertEquals(reader.read(sent), {
      src: "n0",
      dest: "n1",
      line: sent,
      number: -1,
      message: undefined,
    });
  }
});

Deno.test("SentLineReader: parses replies, escaped receivers and other layouts", () => {
  const lines = [
    line({ in_reply_to: 1 }),
    line({}, { dest: 'n"1' }),
    line({ msg_id: 0, last: true }),
  ];
  for (const sent of lines) {
    assertEquals(
      new SentLineReader("n0", 0).read(sent)?.message,
      JSON.parse(sent),
    );
  }
});

Deno.test("SentLineReader: rejects an invalid line, which uses up no id", () => {
  const reader = new SentLineReader("n0", 0);
  const lines = [
    "{",
    "{}",
    line({ msg_id: 1 }),
    line({}, { src: "n2" }),
    line({}, { dest: 1 }),
    line({ type: 1, in_reply_to: 1 }),
  ];
  for (const sent of lines) assertEquals(reader.read(sent), undefined, sent);
  assert(reader.read(line({ msg_id: 0 })));
});

Deno.test("SentLineReader: can accept ids out of order", () => {
  const reader = new SentLineReader("n0", 0);
  reader.acceptAnyId();
  assert(reader.read(line({ msg_id: 5 })));
});
