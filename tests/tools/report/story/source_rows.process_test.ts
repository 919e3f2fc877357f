/** Quotes of the source in the terminal. */
import { resolve } from "node:path";
import { assertEquals } from "@std/assert";
import type { Block } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../../../../lib/tools/diagnosis/story/story.ts";
import { sourceRows } from "../../../../lib/tools/report/story/source_rows.ts";
import { BRIEF } from "../../../../lib/tools/report/story/style.ts";
import { test } from "../../../support/permissions.ts";
import {
  block,
  mark,
  outlined,
  PYTHON,
  sourcesOf,
} from "../../../support/source/sources.ts";
import { TAGGED } from "../../../support/report/story_parts.ts";

const NARROW = { ...BRIEF, columns: 60 };

function rows(
  places: SourceMark[],
  {
    text = PYTHON,
    functions = [] as Block[],
    style = BRIEF,
    mayDiffer = false,
  } = {},
): string[] {
  const sources = sourcesOf({
    "node.py": outlined("node.py", text, mayDiffer),
    "big.py": "large",
  });
  return sourceRows({ places, functions }, sources, style);
}

Deno.test("source: a quote has a heading, aligned numbers, and the remarks of two marks", () => {
  const marks = [
    mark(9),
    mark(9),
    mark(9, { brief: "brief" }),
    mark(9, { label: "Third" }),
  ];
  assertEquals(rows(marks), [
    "  node.py:9, in second",
    "     7 | def second():",
    "     8 |     d = 8",
    "  >  9 |     e = 9  ← Here; brief",
    "    10 |     f = 10",
  ]);
});

Deno.test("source: the most relevant function comes last", () => {
  assertEquals(rows([mark(13)], { functions: [block(9, 9)] }), [
    "  node.py:9, in second",
    "     7 | def second():",
    "     8 |     d = 8",
    "     9 |     e = 9",
    "    10 |     f = 10",
    "",
    "  node.py:13, in third",
    "    12 | def third():",
    "  > 13 |     g = 13  ← Here",
  ]);
});

Deno.test("source: a mark's colour depends on its tone", () => {
  const marks = [
    mark(8),
    mark(9, { tone: "unused" }),
    mark(10, { tone: "related" }),
  ];
  assertEquals(rows(marks, { style: TAGGED }), [
    "  <place:node.py:8>, in second",
    "    <soft: 7 |> def second():",
    "  <invalid:>  8 |>     d = 8  <invalid:← Here>",
    "  <unknown:>  9 |>     e = 9  <unknown:← Here>",
    "  <place:> 10 |>     f = 10  <place:← Here>",
  ]);
});

Deno.test("source: a long line wraps, and its remark moves below", () => {
  const text = `def f():\n    ${"call(a) + ".repeat(9)}b`;
  assertEquals(rows([mark(2)], { text, style: NARROW }), [
    "  node.py:2, in f",
    "    1 | def f():",
    "  > 2 |     call(a) + call(a) + call(a) + call(a) + call(a)",
    "      |         + call(a) + call(a) + call(a) + call(a) + b",
    "      |     ^ Here",
  ]);
});

Deno.test("source: a remark stays in its row if that just fits", () => {
  const count = (length: number) =>
    rows([mark(1)], { text: "x".repeat(length), style: NARROW }).length;
  assertEquals([count(44), count(45)], [2, 3]);
});

Deno.test("source: a heading omits a title that doesn't fit", () => {
  const text = `def ${"f".repeat(45)}():\n    a()`;
  assertEquals(rows([mark(2)], { text, style: NARROW })[0], "  node.py:2");
});

Deno.test("source: without any quotable line, the last row gives the reason", () => {
  const large = mark(1, { file: "big.py", code: "a()" });
  assertEquals(rows([large]), [
    "  big.py:1  a()  ← Here",
    "  Gyre quotes no file of more than 1 MB.",
  ]);
  assertEquals(rows([], { functions: [block(1, 2, "big.py")] }).length, 1);
  assertEquals(rows([mark(13), large]).at(-1), "  > 13 |     g = 13  ← Here");
  assertEquals(rows([mark(0), mark(1, { file: undefined })]), []);
});

Deno.test("source: a file of unknown age is quoted only where the run has read it", () => {
  assertEquals(rows([mark(13)], { mayDiffer: true }), [
    "  node.py:13  ← Here",
    "  A script started the program, so this file may have changed since its build.",
  ]);
  assertEquals(
    rows([mark(13, { code: "g = 13" })], { mayDiffer: true }).length,
    3,
  );
});

test("source: a path is shown on a terminal, or if it is in the working directory", () => {
  const file = resolve("kv", "node.py");
  const heading = (localFiles: string[], style = BRIEF) => {
    const sources = { ...sourcesOf({}), localFiles: new Set(localFiles) };
    const story = { places: [mark(1, { file })], functions: [] };
    return sourceRows(story, sources, style)[0]?.replace(
      "\\",
      "/",
    );
  };
  assertEquals(heading([]), "  node.py:1  ← Here");
  assertEquals(heading([file]), "  kv/node.py:1  ← Here");
  assertEquals(heading([], NARROW), "  kv/node.py:1  ← Here");
});
