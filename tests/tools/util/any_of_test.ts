/** Building a regular expression from parts. */
import { assertEquals } from "@std/assert";
import { anyOf } from "../../../lib/tools/util/any_of.ts";

Deno.test("anyOf: the parts become alternatives, with only the given flags", () => {
  assertEquals(anyOf([/^a\//i, /(b)$/]), /^a\/|(b)$/);
  assertEquals(anyOf([/a/, /b/], "gm"), /a|b/gm);
});
