import { assertEquals } from "@std/assert";
import { isNonEmpty, lastItem } from "../../lib/util/non_empty.ts";

Deno.test("isNonEmpty: any item counts, even undefined", () => {
  assertEquals(isNonEmpty([]), false);
  assertEquals(isNonEmpty([undefined]), true);
});

Deno.test("lastItem: returns the last item, which may be the only one", () => {
  assertEquals(lastItem([1, 2, 3]), 3);
  assertEquals(lastItem([1]), 1);
});
