import { assertEquals, assertThrows } from "@std/assert";
import { inTurn } from "../../../lib/tools/runner/in_turn.ts";

Deno.test("inTurn: it wraps around, and refuses an empty list", () => {
  const items = [0, 1, 2].map((turn) => inTurn(["a", "b"], turn));
  assertEquals(items, ["a", "b", "a"]);
  assertThrows(() => inTurn([], 0), RangeError);
});
