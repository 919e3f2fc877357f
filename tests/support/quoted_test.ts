import { assertEquals } from "@std/assert";
import { isQuoted, medianLines } from "./quoted.ts";

const source = "if known {\n\treturn nil\n}";
const ROW = "  > 2 |   return nil  ← Never ran";

const CASES: [name: string, stdout: string, expected: boolean][] = [
  ["a marked row", ROW, true],
  ["a wrapped row", "    2 | return\n      |     nil", true],
  ["a row before a fold", "    2 | return nil ⋯", true],
  ["a folded block", "    1 | if known { ⋯", false],
  ["only the line before", "    1 | if known {", false],
  ["only the line's number", "  main.go:2", false],
  ["another file's line", "    2 | return err", false],
  ["the same text elsewhere", "    12 | return nil", false],
];

for (const [name, stdout, expected] of CASES) {
  Deno.test(`${expected ? "a quote" : "no quote"}: ${name}`, () => {
    assertEquals(isQuoted(stdout, { source, line: 2 }), expected);
  });
}

Deno.test("the median counts numbered rows, even blank ones", () => {
  const outputs = ["", `${ROW}\n      | ^ Here\n    3 |`, `${ROW}\n`.repeat(9)];
  assertEquals(medianLines(outputs.map((stdout) => ({ stdout }))), 2);
});
