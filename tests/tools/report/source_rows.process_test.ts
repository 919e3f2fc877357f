/** Quotes of the source in the terminal. */
import { resolve } from "node:path";
import { assertEquals } from "@std/assert";
import type { Block } from "../../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { sourceRows } from "../../../lib/tools/report/story/source_rows.ts";
import { BRIEF, widthOf } from "../../../lib/tools/report/story/style.ts";
import { test } from "../../support/permissions.ts";
import { block, mark, outlined, PYTHON, sourcesOf } from "../source/sources.ts";
import { TAGGED } from "./story_parts.ts";

const NARROW = { ...BRIEF, columns: 60 };

function rows(
  places: SourceMark[],
  {
    text = PYTHON,
    functions = [] as Block[],
    room = 30,
    style = BRIEF,
    mayDiffer = false,
  } = {},
): string[] {
  const sources = sourcesOf({
    "node.py": outlined("node.py", text, mayDiffer),
    "big.py": "large",
  });
  return sourceRows({ places, functions }, sources, { room }, style);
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

Deno.test("source: a long line wraps, and its remark moves below unless the timeline has it", () => {
  const text = `def f():\n    ${"call(a) + ".repeat(9)}b`;
  assertEquals(rows([mark(2)], { text, style: NARROW }), [
    "  node.py:2, in f",
    "    1 | def f():",
    "  > 2 |     call(a) + call(a) + call(a) + call(a) + call(a)",
    "      |         + call(a) + call(a) + call(a) + call(a) + b",
    "      |     ^ Here",
  ]);
  assertEquals(
    rows([mark(2, { isInTimeline: true })], { text, style: NARROW }).length,
    4,
  );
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
  assertEquals(rows([large, mark(13)]).at(-1), "  > 13 |     g = 13  ← Here");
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

Deno.test("source: one row names the functions that got no room, as far as it can", () => {
  const functions = [block(1, 5), block(7, 10), block(12, 13)];
  assertEquals(rows([], { functions, room: 5 }), [
    "  node.py:1, in first",
    "    2 | a = 2 ⋯",
    "    4 | b = 4",
    "    5 | c = 5",
    "  Not shown: second (line 7), third (line 12)",
  ]);
  const text = PYTHON.replace("third", "t".repeat(30));
  assertEquals(
    rows([], { text, functions, room: 5, style: NARROW }).at(-1),
    "  Not shown: second (line 7), and 1 more",
  );
  assertEquals(
    rows([], { functions: [...functions, block(1, 2, "big.py")], room: 5 }).at(
      -1,
    ),
    "  Not shown: second (node.py:7), third (node.py:12)",
  );
});

Deno.test("source: the row of functions without room may fill its width exactly", () => {
  const functions = [block(1, 5), block(7, 10), block(12, 13)];
  const whole = (name: string) =>
    `  Not shown: second (line 7), ${name} (line 12)`;
  const rowWith = (name: string) =>
    rows([], {
      text: PYTHON.replace("third", name),
      functions,
      room: 5,
      style: NARROW,
    }).at(-1);
  const longest = "t".repeat(widthOf(NARROW) - whole("").length);
  assertEquals(rowWith(longest), whole(longest));
  assertEquals(
    rowWith(`${longest}t`),
    "  Not shown: second (line 7), and 1 more",
  );
});

test("source: a path is shown on a terminal, or if it is in the working directory", () => {
  const file = resolve("kv", "node.py");
  const heading = (localFiles: string[], style = BRIEF) => {
    const sources = { ...sourcesOf({}), localFiles: new Set(localFiles) };
    const story = { places: [mark(1, { file })], functions: [] };
    return sourceRows(story, sources, { room: 9 }, style)[0]?.replace(
      "\\",
      "/",
    );
  };
  assertEquals(heading([]), "  node.py:1  ← Here");
  assertEquals(heading([file]), "  kv/node.py:1  ← Here");
  assertEquals(heading([], NARROW), "  kv/node.py:1  ← Here");
});

Deno.test("source: a remark gets its own row if any of its marks is not in the timeline", () => {
  const marks = [mark(1, { isInTimeline: true }), mark(1)];
  assertEquals(
    rows(marks, { text: "x".repeat(50), style: NARROW }).at(-1),
    "      | ^ Here",
  );
});
