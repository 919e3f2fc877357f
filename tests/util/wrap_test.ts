import { assertEquals } from "@std/assert";
import { wrap } from "../../lib/util/wrap.ts";

Deno.test("wrap: a line may fill the width, but not exceed it", () => {
  assertEquals(wrap("ab cd e", 5), ["ab cd", "e"]);
  assertEquals(wrap("ab cd", 5), ["ab cd"]);
  assertEquals(wrap("toolong a", 5), ["toolo", "ng a"]);
});

Deno.test("wrap: a line breaks at a space, or else after a comma, in its second half", () => {
  assertEquals(wrap("aaaaaa bbb ccc", 10), ["aaaaaa bbb", "ccc"]);
  assertEquals(wrap("a bbbb,cccccc", 10), ["a bbbb,", "cccccc"]);
  assertEquals(wrap("a,bbb cccccc", 10), ["a,bbb cccc", "cc"]);
});

Deno.test("wrap: a count of items stays together", () => {
  assertEquals(wrap("aaaaaaa <14 items>", 11), ["aaaaaaa", "<14 items>"]);
});
