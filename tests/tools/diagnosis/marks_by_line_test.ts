import { assertEquals } from "@std/assert";
import type { Examination } from "../../../lib/tools/diagnosis/examine.ts";
import { splitMarksByLine } from "../../../lib/tools/diagnosis/marks_by_line.ts";

/** Splits a mark of message 0 that stands for all others. Returns each mark with its similar messages. */
function split(
  lines: number[],
  { isLost = true, alsoMarked = [] as number[] } = {},
) {
  const message = isLost ? { lost: "partition", arrivals: 0 } : { arrivals: 1 };
  const alike = [...lines.keys()].slice(1);
  const marks = [{ m: 0, alike }, ...alsoMarked.map((m) => ({ m }))];
  const run = { marks, table: { at: () => message } } as unknown as Examination;
  const stacks = lines.map((line) => [{ file: "node.py", line }]);
  const byMessage = [...lines.keys()];
  return splitMarksByLine(run, { stacks, byMessage }).marks
    .map(({ m, alike = [] }) => [m, ...alike]);
}

Deno.test("marks: only messages from one line are alike", () => {
  assertEquals(split([7, 9, 7, 9], { isLost: false }), [[0, 2]]);
});

Deno.test("marks: lost messages from the last two other lines get their own mark, once", () => {
  assertEquals(split([7, 9, 7, 9]), [[0, 2], [1, 3]]);
  assertEquals(split([1, 2, 3, 4]), [[0], [2], [3]]);
  assertEquals(split([7, 9], { alsoMarked: [1] }), [[0], [1]]);
});
