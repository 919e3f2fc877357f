/** The story of a failure in the few rows that a watch has for it. */
import { doesNotMatch, match } from "node:assert/strict";
import { assert, assertEquals } from "@std/assert";
import {
  storyLines,
  storyWithin,
} from "../../../lib/tools/report/story/story.ts";
import { BRIEF, rowsOf } from "../../../lib/tools/report/story/style.ts";
import { testProgram } from "../runner/test_program.ts";

Deno.test("a story fits any number of rows, and loses its timeline before its cause", async () => {
  const run = await testProgram("3b --time-limit 1 --recovery-time 1", () => {
    const messages: number[] = [];
    return ({ type, message }) => {
      if (type === "read") return { messages };
      messages.push(message);
      return {};
    };
  });
  const style = { ...BRIEF, columns: 80 };
  const within = (rows: number) => storyWithin(run, rows, style);
  for (let rows = 0; rows < 20; rows++) {
    assert(rowsOf(within(rows), style) <= rows, within(rows).join("\n"));
  }
  match(within(2).join("\n"), /^Cause: /m);
  doesNotMatch(within(2).join("\n"), /→/);
  assertEquals(
    within(50).join("\n"),
    storyLines(run, style).join("\n").trimEnd(),
  );
});
