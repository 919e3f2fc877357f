import { assertEquals } from "@std/assert";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { Functions } from "../../../lib/tools/source/functions.ts";
import { chooseQuotes } from "../../../lib/tools/source/quotes.ts";
import { joinShortBlocks } from "../../../lib/tools/report/story/short_blocks.ts";

/** Returns the rows of a function in Go whose first statement is marked, without its routine lines. */
function rowsOf(...body: string[]): string[] {
  const source = [
    "func run() {",
    "\tstart()",
    ...body.map((text) => `\t${text}`),
    "}",
  ];
  const mark: SourceMark = {
    file: "node.go",
    line: 2,
    kind: "crash",
    tone: "blamed",
    label: "",
  };
  const file = { lines: source, functions: new Functions("node.go", source) };
  const { shown } = chooseQuotes([mark], [], {
    room: 20,
    isTight: true,
    rowsOf: ({ lines }) => lines.length,
    sourceAt: () => file,
  });
  return shown.flatMap(joinShortBlocks).slice(1).map(({ text }) => text.trim());
}

Deno.test("rows: a short condition or list shares one row, with its bracket", () => {
  assertEquals(rowsOf("if a {", "\tb()", "}"), ["if a { b() }"]);
  assertEquals(rowsOf("call(", "\ta,", "\tb,", ")"), ["call( a, b, )"]);
});

Deno.test("rows: no other line gets the bracket that follows it", () => {
  assertEquals(rowsOf("for {", "\tb()", "}"), ["for {", "b()"]);
  assertEquals(rowsOf("if a {", "\tb()", "\tc()", "}"), [
    "if a {",
    "b()",
    "c()",
  ]);
});

Deno.test("rows: a block with a comment, a gap, an else or a long line is not joined", () => {
  assertEquals(rowsOf("if a {", "\tb() // why", "}").length, 2);
  assertEquals(rowsOf("if a {", "", "\tb()", "}").length, 2);
  assertEquals(rowsOf("if a {", "\tb()", "} else {", "\tc()", "}").length, 4);
  assertEquals(rowsOf("if a {", `\t${"b".repeat(90)}()`, "}").length, 2);
});
