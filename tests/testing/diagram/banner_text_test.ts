import { assertEquals } from "@std/assert";
import { wrapBanner } from "../../../lib/testing/diagram/banner_text.ts";

Deno.test("a banner breaks at spaces, or else within a word", () => {
  const widthOfFive = 70;
  assertEquals(wrapBanner("ab cd efghijkl mnop", widthOfFive), [
    "ab cd",
    "efghi",
    "jkl",
    "mnop",
  ]);
  assertEquals(wrapBanner(" abcde", widthOfFive), [" abcd", "e"]);
});
