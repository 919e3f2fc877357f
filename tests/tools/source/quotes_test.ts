/** The choice of source lines when only a part of a function fits. */
import { assertEquals } from "@std/assert";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { Functions } from "../../../lib/tools/source/functions.ts";
import { chooseQuotes } from "../../../lib/tools/source/quotes.ts";

const SOURCE = [
  "def count():",
  "    two = 2",
  "    three = 3",
  "    four = 4",
  "    five = 5",
  "    marked = 6",
  "    seven = 7",
  "    eight = 8",
  "    nine = 9",
  "    ten = 10",
];
const MARK: SourceMark = {
  file: "node.py",
  line: 6,
  kind: "crash",
  tone: "blamed",
  label: "",
};

/** Returns the numbers of the source lines that get one of six rows. */
function quotedLines(mark: SourceMark): number[] {
  const file = { lines: SOURCE, functions: new Functions("node.py", SOURCE) };
  const { shown } = chooseQuotes([mark], [], {
    room: 6,
    rowsOf: ({ lines }) => lines.length,
    sourceAt: () => file,
  });
  return shown.flatMap(({ lines }) => lines).map(({ at }) => at);
}

Deno.test("quotes: the lines before a mark get more room than those after it", () => {
  assertEquals(quotedLines(MARK), [2, 3, 4, 5, 6, 7]);
});

Deno.test("quotes: the lines after a mark get more room if the mark looks ahead", () => {
  assertEquals(quotedLines({ ...MARK, looksAhead: true }), [4, 5, 6, 7, 8, 9]);
});
