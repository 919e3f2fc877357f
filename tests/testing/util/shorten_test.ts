import { assert, assertEquals } from "@std/assert";
import {
  excerpt,
  registerSecrets,
  shorten,
  shortenMiddle,
  shortenStart,
} from "../../../lib/testing/util/shorten.ts";

Deno.test("shorten: a text that fits stays, and a cut is marked", () => {
  assertEquals([shorten("abc", 3), shorten("abcd", 3)], ["abc", "abc…"]);
  assertEquals(
    [shortenStart("abc", 3), shortenStart("abcd", 3)],
    ["abc", "…bcd"],
  );
  assertEquals(
    [shortenMiddle("abcd", 2), shortenMiddle("abcde", 2)],
    ["abcd", "ab…de"],
  );
});

Deno.test("shorten: wherever it cuts, a secret is whole or hidden", () => {
  registerSecrets({ KEY: "QWZXJK", PIN: "77", EMPTY: "" });
  const text = "ab QWZXJKQWZXJK cd PIN=77 EMPTY= ef";
  for (let from = 0; from <= text.length; from++) {
    for (let to = from; to <= text.length; to++) {
      const part = excerpt(text, from, to);
      const rest = part.replace(/QWZXJK|PIN=77/g, "");
      assert(!/[QWZXJK7]/.test(rest), `${from} to ${to}: ${part}`);
      const isSplit = /[QWZXJK7IN]/.test(
        text.slice(from, to).replace(/QWZXJK|PIN=77/g, ""),
      );
      if (isSplit) assert(part.includes("[hidden]"), part);
    }
  }
  assertEquals(excerpt(text, 1, 9), "b QWZXJK");
  assertEquals(excerpt(text, 1, 3), "b ");
  assertEquals(excerpt(text, 1, 8), "b [hidden]");
  assertEquals(excerpt(text, 10, 18), "[hidden] cd");
  assertEquals(excerpt(text, 4, 6), "[hidden]");
  assertEquals(excerpt(text, 26, 29), "EMP");
});
