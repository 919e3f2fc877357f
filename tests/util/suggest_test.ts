/** Suggestions for misspelt names. */
import { assertEquals } from "@std/assert";
import { closestName, didYouMean } from "../../lib/util/suggest.ts";

const OPTIONS = [
  "--aim",
  "--election-timeout",
  "--max-pending",
  "--max-running",
];

Deno.test("didYouMean suggests the most similar name", () => {
  for (
    const [given, expected] of [
      ["--aims", "--aim"],
      ["--ami", "--aim"], // swapped
      ["-aim", "--aim"],
      ["–-aim", "--aim"], // an en dash
      ["—aim", "--aim"], // an em dash
      ["--AIM", "--aim"],
      ["--election", "--election-timeout"],
      ["--electionTimeout", "--election-timeout"],
      ["--max_runing", "--max-running"],
    ] as const
  ) assertEquals(didYouMean(given, OPTIONS), `: did you mean ${expected}?`);
});

Deno.test("didYouMean suggests nothing if no name is similar or several have the same start", () => {
  for (const given of ["--nope", "-n", "--", "", "--max"]) {
    assertEquals(didYouMean(given, OPTIONS), "", given);
  }
  assertEquals(didYouMean("aim", []), "");
});

Deno.test("closestName: of equally close names the first wins, and a swap is one edit", () => {
  assertEquals(closestName("abcdef", ["abcdxx", "abcdex", "abcdey"]), "abcdex");
  assertEquals(closestName("abcdef", ["abcdex", "abcdfe"]), "abcdex");
  assertEquals(closestName("abcd", ["abc"]), "abc");
  assertEquals(closestName("--", ["only"]), undefined);
});
