import { assert, assertEquals, assertThrows } from "@std/assert";
import { copyJson } from "../../lib/util/copy_json.ts";

Deno.test("a copy shares no object with its original", () => {
  const original = { list: [{ n: 1 }] };
  const copy = copyJson(original);
  assertEquals(copy, original);
  assert(copy.list[0] !== original.list[0]);
});

Deno.test("a copy has only what a message would carry", () => {
  const value = { at: new Date(0), gone: undefined, list: [NaN, undefined] };
  assertEquals<unknown>(copyJson(value), {
    at: "1970-01-01T00:00:00.000Z",
    list: [null, null],
  });
  assertEquals<unknown>(copyJson(() => 1), undefined);
  assertEquals(copyJson(undefined), undefined);
});

Deno.test("a value that JSON can't represent has no copy", () => {
  assertThrows(() => copyJson({ n: 1n }), TypeError);
});
