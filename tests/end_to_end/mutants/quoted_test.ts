import { assertEquals } from "@std/assert";
import { isQuoted } from "./quoted.ts";

const source = "if known {\n\treturn nil\n}";
const ROW = "  > 2 |   return nil  ← Never ran";

const CASES: [name: string, stdout: string, expected: boolean][] = [
  ["a marked row", ROW, true],
  ["a row that is cut off", "    2 | return n…", true],
  ["a joined row", "    1 | if known { return nil }", true],
  ["a folded block", "    1 | if known { …", false],
  ["a folded row", "    2 | …", false],
  ["only the line before", "    1 | if known {", false],
  ["only the line's number", "  main.go:2", false],
  ["another file's line", "    2 | return err", false],
  ["the same text elsewhere", "    12 | return nil", false],
  ["row 30", "x".repeat(100) + "\n".repeat(29) + ROW, true],
  ["row 31, after wrapping", "x".repeat(101) + "\n".repeat(29) + ROW, false],
];

for (const [name, stdout, expected] of CASES) {
  Deno.test(`${expected ? "a quote" : "no quote"}: ${name}`, () => {
    assertEquals(isQuoted(stdout, { source, line: 2 }), expected);
  });
}
