import { assertStrictEquals, assertThrows } from "@std/assert";
import { requireSync } from "../../lib/util/require_sync.ts";

Deno.test("requireSync returns any value but a promise", () => {
  for (const value of [undefined, null, false, "text", { then: 1 }]) {
    assertStrictEquals(requireSync(value, "fn"), value);
  }
});

Deno.test("requireSync refuses a promise by the callback's name, and handles its rejection", () => {
  for (const promise of [Promise.resolve(), Promise.reject(new Error())]) {
    assertThrows(
      () => requireSync(promise, "isGood"),
      TypeError,
      "'isGood' must be synchronous",
    );
  }
});
