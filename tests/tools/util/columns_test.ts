import { assertEquals } from "@std/assert";
import {
  alignColumns,
  indentedTable,
} from "../../../lib/tools/util/columns.ts";

const ROWS = [["a", "1", "x"], ["long", "100", ""]];

Deno.test("a column is as wide as its longest cell, and lines are trimmed", () => {
  assertEquals(alignColumns(ROWS), ["a     1    x", "long  100"]);
  assertEquals(indentedTable(ROWS), ["  a     1    x", "  long  100"]);
  assertEquals(alignColumns([]), []);
});

Deno.test("the first column stays on the left when the others are right-aligned", () => {
  const lines = alignColumns(ROWS, { alignsRight: true, gap: "|" });
  assertEquals(lines, ["a   |  1|x", "long|100|"]);
});

Deno.test("a cell that exceeds a fixed width shifts only its own row", () => {
  const lines = alignColumns(ROWS, { widths: [2], gap: "|" });
  assertEquals(lines, ["a |1  |x", "long|100|"]);
});

Deno.test("kept padding covers only the cells that a row has", () => {
  const rows = [["a"], ["bb", "c"], ["d", "ee"]];
  const lines = alignColumns(rows, { keepsPadding: true });
  assertEquals(lines, ["a ", "bb  c ", "d   ee"]);
});

Deno.test("alignColumns: a table may have more rows than a call can have arguments", () => {
  const rows = Array.from({ length: 200_000 }, (_, i) => [String(i), "x"]);
  assertEquals(alignColumns(rows)[0], "0       x");
});
