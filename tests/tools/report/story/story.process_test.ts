/** The story of a failure in the terminal, beyond the examples of the gallery. */
import { examined } from "../../../support/diagnosis/diagnosed.ts";
import { doesNotMatch, match } from "node:assert";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { assert, assertEquals } from "@std/assert";
import { BRIEF, type Style } from "../../../../lib/tools/report/story/style.ts";
import { paintFor } from "../../../../lib/tools/report/terminal/verdict_colour.ts";
import { wrap } from "../../../../lib/util/wrap.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { verdictLines } from "../../../support/verdict_lines.ts";
import {
  lostValue,
  reportOf,
  rowsOf,
  SOURCE,
  type Tested,
  withLines,
} from "../../../support/report/reports.ts";
import type { FoundLines } from "../../../../lib/tools/diagnosis/story/create_story.ts";

function fileWith(source: string): string {
  const file = join(temporaryFolder("gyre-story-"), "node.py");
  Deno.writeTextFileSync(file, source);
  return file;
}

const textOf = (
  tested: Tested,
  found: FoundLines,
  style: Partial<Style> = {},
) => verdictLines(withLines(tested, found), { ...BRIEF, ...style }).join("\n");

test("story: without --verbose, it has neither the figures nor unrelated source", async () => {
  const { tested, found } = await lostValue(fileWith(SOURCE));
  doesNotMatch(textOf(tested, found), /messages each|SECRET/);
});

test("story: it fits any terminal, and colours change nothing else", async () => {
  const long = SOURCE.replace("node.peers", `node.peers[${"0:".repeat(90)}]`);
  const fields = { text: "\x1b[2J x".repeat(30), list: [[1, 2, 3], [4, 5, 6]] };
  const { tested, found } = await lostValue(fileWith(long), "tell", fields);
  const paint = paintFor({ isTTY: true }, {});
  for (const columns of [60, 80, 100, 200]) {
    const plain = textOf(tested, found, { columns });
    doesNotMatch(plain, /(?!\n)\p{Cc}/u);
    const [, ...rows] = plain.split("\n");
    assertEquals(rows.filter(({ length }) => length > columns), []);
    const coloured = textOf(tested, found, { columns, paint });
    assert(coloured.includes(paint("Cause:", "invalid")));
    assertEquals(stripVTControlCharacters(coloured), plain);
  }
});

test("story: after a repeat with other messages, the terminal and the report have only those", async () => {
  const file = fileWith(SOURCE);
  const first = await lostValue(file, "first");
  const { tested, found } = await lostValue(file, "second");
  const repeat = examined(tested.result);
  const problems = { ...repeat.problems, headline: "more" };
  const other = { ...repeat, problems };
  const text = textOf(first.tested, { ...found, other });
  match(
    text,
    /second run in virtual time, which failed in the same way:\nMore\.\n/,
  );
  const html = await reportOf(first.tested, { found: { ...found, other } });
  match(html, /are from a second run/);
  for (const rows of [text, rowsOf(html).join()]) {
    match(rows, /second message/);
    doesNotMatch(rows, /first/);
  }
});

Deno.test("story: wrapping keeps every character but spaces, and a count of items in one piece", () => {
  const text = `read_ok ${"[1,<14 items>,2], ".repeat(9)}${"x".repeat(70)}`;
  for (let width = 24; width < 80; width++) {
    const rows = wrap(text, width);
    assertEquals(rows.filter(({ length }) => length > width), []);
    assertEquals(rows.join("").replaceAll(" ", ""), text.replaceAll(" ", ""));
    assertEquals(rows.join("\n").match(/<14 items>/g)!.length, 9);
  }
});
