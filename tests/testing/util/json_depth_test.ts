import { assertEquals } from "@std/assert";
import { isTooDeep, MAX_DEPTH } from "../../../lib/testing/util/json_depth.ts";

const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);

Deno.test("depth: the limit counts lists and objects that are open at once", () => {
  assertEquals(isTooDeep(nested(MAX_DEPTH)), false);
  assertEquals(isTooDeep(nested(MAX_DEPTH + 1)), true);
  assertEquals(isTooDeep(`{"a":${nested(MAX_DEPTH)}}`), true);
  assertEquals(
    isTooDeep(`[${nested(MAX_DEPTH - 1)},${nested(MAX_DEPTH - 1)}]`),
    false,
  );
  assertEquals(isTooDeep(`[${"{},".repeat(2 * MAX_DEPTH)}1]`), false);
});

Deno.test("depth: brackets in a string don't count", () => {
  assertEquals(isTooDeep(JSON.stringify([`"${nested(2 * MAX_DEPTH)}`])), false);
});

Deno.test("depth: a string may have millions of escapes", () => {
  const text = "[".repeat(MAX_DEPTH + 1) + "\n".repeat(4_000_000);
  assertEquals(isTooDeep(JSON.stringify([text])), false);
});
