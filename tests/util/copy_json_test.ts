import { assert, assertEquals, assertThrows } from "@std/assert";
import { deepStrictEqual } from "node:assert";
import { copyJson } from "../../lib/util/copy_json.ts";

Deno.test("a copy shares no object with its original", () => {
  const original = { list: [{ n: 1 }] };
  const copy = copyJson(original);
  assertEquals(copy, original);
  assert(copy.list[0] !== original.list[0]);
});

Deno.test("a copy has only what a message would carry", () => {
  const value = { at: new Date(0), gone: undefined, list: [null, undefined] };
  assertEquals<unknown>(copyJson(value), {
    at: "1970-01-01T00:00:00.000Z",
    list: [null, null],
  });
  assertEquals<unknown>(copyJson(() => 1), undefined);
  assertEquals(copyJson(undefined), undefined);
});

Deno.test("a value that JSON can't represent has no copy", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle, cycle);
  assertThrows(() => copyJson({ n: 10n ** 1000n }), TypeError);
  assertThrows(() => copyJson(cycle), TypeError);
  assertThrows(() => copyJson([NaN]), TypeError, "'value[0]' is NaN");
  assertThrows(() => copyJson(new Map(), "x"), TypeError, "'x' is a Map");
});

Deno.test("a copy equals the parsed JSON of any value, also inside a list or an object", () => {
  const parts = [
    ...[0, -0, 1.5, "", true, null, undefined, Symbol("a"), () => 1],
    ...[[], {}, Array(2), new Number(1), Uint8Array.of(1)],
    JSON.parse('{"__proto__":{"a":1}}'),
    JSON.parse("[".repeat(200) + "]".repeat(200)),
    Object.assign([1], { toJSON: () => 2 }),
    Object.assign(Object.create(null), { a: 1 }),
    { [Symbol("a")]: 1 },
  ];
  for (const part of parts) {
    for (const value of [[1, part], { a: 1, part }]) {
      deepStrictEqual(copyJson(value), JSON.parse(JSON.stringify(value)));
    }
  }
});
