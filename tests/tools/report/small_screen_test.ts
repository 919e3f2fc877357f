/** The story of a failure in the few rows that a watch has for it. */
import { doesNotMatch, match } from "node:assert/strict";
import { assert, assertEquals } from "@std/assert";
import {
  storyLines,
  storyWithin,
} from "../../../lib/tools/report/story/story.ts";
import { BRIEF, rowsOf } from "../../../lib/tools/report/story/style.ts";
import { testProgram } from "../runner/test_program.ts";

function lostValues() {
  return testProgram("3b --time-limit 1 --recovery-time 1", () => {
    const messages: number[] = [];
    return ({ type, message }) => {
      if (type === "read") return { messages };
      messages.push(message);
      return {};
    };
  });
}

const style = { ...BRIEF, columns: 80 };

Deno.test("a story fits any number of rows, and keeps its failed request and its cause longest", async () => {
  const run = await lostValues();
  const within = (rows: number) => storyWithin(run, rows, style);
  for (let rows = 0; rows < 20; rows++) {
    assert(rowsOf(within(rows), style) <= rows, within(rows).join("\n"));
  }
  match(within(2).join("\n"), /→ n0 +read .*\n.* n0 → .*read_ok/);
  match(within(4).join("\n"), /^Cause: /m);
  doesNotMatch(within(4).join("\n"), /broadcast/);
  assertEquals(
    within(50).join("\n"),
    storyLines(run, style).join("\n").trimEnd(),
  );
});

Deno.test("at every size, the sentence about the second run comes before all that describes it", async () => {
  const run = await lostValues();
  run.diagnosis.story.aboutRepeat = [
    `The rest describes a repeat: ${"word ".repeat(20)}`,
  ];
  for (let rows = 0; rows < 30; rows++) {
    const [first = "The rest"] = storyWithin(run, rows, style).filter(Boolean);
    match(first, /^The rest/, `${rows} rows`);
  }
});
