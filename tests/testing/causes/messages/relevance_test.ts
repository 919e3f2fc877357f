import { assert, assertEquals } from "@std/assert";
import {
  contains,
  containsUnderKey,
  guessKeyName,
  hasData,
  toExactContentKey,
} from "../../../../lib/testing/causes/messages/relevance.ts";
import { createMessage } from "../../../support/explain/scripted_run.ts";

Deno.test("the type and the ids of a message are not its data", () => {
  const ids = { msg_id: 1, in_reply_to: 1 };
  assert(!hasData(createMessage(ids)));
  assert(hasData(createMessage({ a: 0 })));
  assertEquals(
    toExactContentKey(createMessage({ ...ids, a: 0 })),
    '["tell",{"a":0}]',
  );
  assert(!contains({ type: 1, ...ids }, 1));
  assert(!containsUnderKey({ ...ids, a: 2 }, 1));
});

Deno.test("contains: finds a value at any depth, and as a key", () => {
  assert(contains({ a: null, b: [1, { c: 7 }] }, 7));
  assert(contains({ 7: true }, 7));
  assert(contains({ seven: true }, "seven"));
  assert(contains([{ b: 2, a: 1 }], { a: 1, b: 2 }));
});

Deno.test("contains: takes neither an index nor a text for the value", () => {
  assert(!contains([5], 0));
  assert(!contains(["7"], 7));
  assert(!contains([[1]], "[1]"));
  assert(!contains([[1]], [2]));
});

Deno.test("a value is under a key in a map, after it in a list, or beside it in a record", () => {
  const isMatch = (body: unknown) => containsUnderKey(body, 9, 16);
  const matches = [
    { 9: [16] },
    { txn: [["w", 9, 0, 16]] },
    { msg: "16", key: "9" },
  ];
  assertEquals(matches.filter(isMatch), matches);
  assertEquals(
    [
      { 9: 1 },
      { 8: 16 },
      [16, 9],
      { key: 9, msg: 1 },
      { key: 8, msg: 16 },
      null,
    ].filter(isMatch),
    [],
  );
});

Deno.test("a key is not its own value, and any value will do if none is given", () => {
  assert(!containsUnderKey({ key: 9 }, 9, 9));
  assert(!containsUnderKey([9], 9, 9));
  assert(containsUnderKey({ 9: 1 }, 9));
});

Deno.test("a key is named by its first number that is no node's id or version", () => {
  const names = ["n12/v2/log/73/0", 5, "sum"].map((key) =>
    guessKeyName(createMessage({ key }))
  );
  assertEquals(names, ["73", "5", undefined]);
});
