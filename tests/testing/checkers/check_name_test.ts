/** The names of the built-in checks. */
import { assertEquals } from "@std/assert";
import { isFromCheck } from "../../../lib/testing/checkers/check_name.ts";

Deno.test("a finding is from a built-in check only if it has one of the given names", () => {
  assertEquals(isFromCheck({ check: "set" }, "counter", "set"), true);
  assertEquals(isFromCheck({ check: "my-set" }, "counter", "set"), false);
});
