/** What the table of messages learns from a run. */
import { assert, assertEquals } from "@std/assert";
import { splitIntoFields } from "../../../../lib/testing/causes/messages/fields.ts";
import { countMessageTypes } from "../../../../lib/testing/causes/messages/message_types.ts";
import { MessageTable } from "../../../../lib/testing/causes/messages/table.ts";
import { Filter } from "../../../../lib/tools/debugging/filter.ts";
import { tableOf } from "../../../../lib/tools/runner/trace.ts";
import {
  createMessage,
  Run,
  upTo,
} from "../../../support/explain/scripted_run.ts";

type Sent = [src: string, dest: string, body: object, travelMs?: number];

/** The messages leave 1 ms apart. */
function tableWith(...all: Sent[]) {
  const messages = all.map(([src, dest, fields, travelMs = 0], m) => ({
    src,
    dest,
    line: JSON.stringify({ body: { type: "tell", ...fields } }),
    sentUs: 1000 * m,
    arrivedUs: 1000 * (m + travelMs),
  }));
  return tableOf({ messages });
}

const add = (
  message: number,
): Sent => ["c1", "n0", { type: "broadcast", message }];

Deno.test("the lists in a map are one field, and reading them leaves the body unchanged", () => {
  const byNode = { n0: [1], n1: [2, 3] };
  const { messages, internalIds: ids } = tableWith(["n0", "n1", {
    msg_id: 7,
    byNode,
  }]);
  const fields = splitIntoFields(
    messages,
    (key) => typeof key === "string" && ids.has(key),
  );
  assertEquals(fields.map(({ cells }) => cells[0]!.parts), [
    ["n0", "n1"],
    [1, 2, 3],
  ]);
  assertEquals(messages[0]!.body["byNode"], byNode);
});

Deno.test("a message brings nothing new if only a counter in it looked like a new value", () => {
  const table = tableWith(
    ...upTo(20).map(add),
    ...[[19], [19], upTo(20)].map((
      list,
      round,
    ): Sent => ["n0", "n1", { list, round }]),
  );
  const [type] = countMessageTypes(table, table.values);
  assertEquals([type!.values, type!.nothingNew], [22, 1]);
});

Deno.test("a constant is no value, neither for causes nor for gyre show", () => {
  const table = tableWith(
    ...upTo(3).map(add),
    ...upTo(3).map((value): Sent => ["n0", "n1", { value, version: 1 }]),
    ["n0", "c1", { type: "read_ok", messages: [0], version: 1 }],
  );
  const filter = new Filter({ value: "1" }, table);
  const shown = table.messages.filter(({ m, src, dest, body }) =>
    filter.consume({ m, src, dest, body, e: "send", t: 0, arrived: [] })
  );
  assertEquals(shown.map(({ m }) => m), [1, 4]);
  assertEquals(table.messages.filter((one) => table.carries(one, 1)), shown);
});

Deno.test("a route follows the first arrivals, not the first departures", () => {
  const table = tableWith(
    add(5),
    ["n0", "n2", { value: 5 }, 50],
    ["n0", "n1", {
      value: 5,
    }],
    ["n1", "n2", { value: 5 }],
  );
  assertEquals(table.routeTo("n2", 5).map(({ m }) => m), [2, 3]);
});

Deno.test("outside sets, a field is bookkeeping if it changes more often than clients can explain", () => {
  const table = tableWith(...[3, 6].flatMap((sum): Sent[] => [
    ["c1", "n0", { type: "add", delta: 3 }],
    ...upTo(3).map((i): Sent => ["n0", "n1", { sum, seq: sum + i }]),
  ]));
  const [first, second, , later] = table.internal.map((one) =>
    table.contentOf(one)
  );
  assertEquals(first, second);
  assert(first !== later);
});

Deno.test("an acknowledgement needs neither an id nor a certain name", () => {
  const table = tableWith(
    ["n0", "n1", {}],
    ["n1", "n0", { type: "got" }],
    ["n0", "n1", {}],
  );
  assertEquals(table.messages.map((one) => table.isAcknowledgement(one)), [
    false,
    true,
    false,
  ]);
});

Deno.test("a sequence number doesn't stand in for a value that was skipped", () => {
  const table = tableWith(
    ...upTo(5).map(add),
    ...[0, 1, 3, 4].flatMap((
      value,
      seq,
    ): Sent[] => [
      ["n0", "n1", { value, seq }],
      ["n0", "n2", {
        type: "ping",
        seq,
      }],
    ]),
  );
  const countOf = (value: number) =>
    table.internal.filter((one) => table.carries(one, value)).length;
  assertEquals(upTo(5).map(countOf), [1, 1, 0, 1, 1]);
});

Deno.test("a value may be a map, with its keys in any order", () => {
  const value = { a: 1, b: 2 };
  for (const type of ["broadcast", "write"]) {
    const table = tableWith(
      ["c1", "n0", { type, message: value }],
      ["c1", "n0", { type, message: { a: 2 } }],
      ["n0", "n1", { all: [{ b: 2, a: 1 }] }],
      ["n0", "n1", { all: [{ a: 2 }] }],
    );
    assertEquals(table.internal.map((one) => table.carries(one, value)), [
      true,
      false,
    ], type);
  }
});

Deno.test("the payload of a request to a store has only the fields that the store reads", () => {
  const fields = { key: 1, value: 2, from: 3, to: 4 };
  const payload = (type: string, dest = "lin-kv") =>
    new MessageTable().payloadOf(createMessage({ type, ...fields }, { dest }));
  assertEquals(payload("read"), { key: 1 });
  assertEquals(payload("write"), { key: 1, value: 2 });
  assertEquals(payload("cas"), { key: 1, from: 3, to: 4 });
  assertEquals(
    [payload("other"), payload("read", "lin-tso")],
    [fields, fields],
  );
});

Deno.test("outside sets, a value is carried in a result or a payload, also as text", () => {
  const run = new Run();
  run.operation({ f: "read", result: 7 });
  for (const a of [7, "7", 8, [[7]]]) run.send("n0", "n1", { a });
  const table = run.table();
  const findCarriers = (value: unknown) =>
    table.messages.filter((message) => table.carries(message, value)).map((
      { m },
    ) => m);
  assertEquals(findCarriers(7), [1, 2, 3, 5]);
  assertEquals(findCarriers([[7]]), [5]);
});

Deno.test("data may encode a set's values if no fields have them, or the reads are unexplained", () => {
  const run = new Run();
  const mayEncode = (body: object = { bits: "x" }) =>
    run.table().mayEncodeValues(createMessage(body));
  assert(!mayEncode());
  run.broadcast(5);
  assertEquals([mayEncode(), mayEncode({})], [true, false]);
  run.send("n0", "n1", { value: 5 });
  assert(!mayEncode());
  run.operation({ f: "read", node: "n2", result: [5] });
  assert(mayEncode());
  assertEquals(run.table().routeTo("n1", 5), []);
});
