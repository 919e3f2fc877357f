import { assertEquals } from "@std/assert";
import {
  fillWildcards,
  matchesPattern,
} from "../../../../lib/tools/runner/samples/wildcards.ts";

/** Returns all texts of up to `length` parts. */
function textsOf(parts: readonly string[], length: number): string[] {
  if (length === 0) return [""];
  const shorter = textsOf(parts, length - 1);
  return ["", ...parts.flatMap((part) => shorter.map((rest) => part + rest))];
}

Deno.test('".*" matches as it does in a regular expression', () => {
  const texts = textsOf(["a", "\n"], 4);
  for (const pattern of textsOf(["a", "\n", ".*"], 5)) {
    const expression = new RegExp(`^${pattern}$`, "s");
    assertEquals(
      texts.filter((text) => matchesPattern(pattern, text)),
      texts.filter((text) => expression.test(text)),
    );
  }
});

Deno.test("no other character of a pattern is special", () => {
  for (const pattern of ["a.*.", "[ab]+.*", "a*.*", "(a|b).*", "^a.*"]) {
    assertEquals(matchesPattern(pattern, "aab"), false);
    assertEquals(matchesPattern(pattern, pattern.replace(".*", "x")), true);
  }
});

Deno.test("a pattern with many wildcards doesn't backtrack", () => {
  assertEquals(
    matchesPattern(`${"a.*".repeat(1000)}b`, "a".repeat(1e5)),
    false,
  );
});

Deno.test("only the strings of JSON values have wildcards", () => {
  const fill = (expected: string, found: string) =>
    fillWildcards([expected], [found])[0];
  assertEquals(
    fill('{"a": [".*", 1], "b": "x.*"}', '{"b":"y","a":["z",2]}'),
    '{"a":["z",1],"b":"x.*"}',
  );
  const unchanged = [
    ['{"a": ".*"}', '{"a":1}'],
    ['{"a": ".*"}', "{}"],
    ['{".*": 1}', '{"a":1}'],
    ['[".*"]', '{"0":"a"}'],
    ["id .*", "id 7"],
  ] as const;
  for (const [expected, found] of unchanged) {
    assertEquals(fill(expected, found), expected);
  }
});
