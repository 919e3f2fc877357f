import { assertEquals } from "@std/assert";
import { errorCode, errorMessage } from "../../lib/util/describe_error.ts";

Deno.test("errorMessage: leaves out the name of an error, and accepts any value", () => {
  assertEquals(errorMessage(new RangeError("too far")), "too far");
  assertEquals(errorMessage(7), "7");
});

Deno.test("errorCode: only the text of a system error is a code", () => {
  const withCode = (code: unknown) => Object.assign(new Error(), { code });
  assertEquals(errorCode(withCode("ENOENT")), "ENOENT");
  assertEquals(errorCode(withCode(2)), undefined);
  assertEquals(errorCode(new Error()), undefined);
  assertEquals(errorCode(null), undefined);
});
