import { assertEquals } from "@std/assert";
import {
  nextStepLines,
  suggestAllAfterPass,
} from "../../../lib/commands/suggestions/next_steps.ts";
import { uncheckedNote } from "../../../lib/tools/diagnosis/words/note.ts";
import { plainResult } from "../../../lib/tools/report/terminal/command_result.ts";
import { resultWith, storedIn } from "../../support/results.ts";

const otherCommands = { sim: ["1"], leaks: ["2"] };

Deno.test("next steps: a pass suggests each command that its notes ask for, once, if the run has one", () => {
  const lines = [
    "passed",
    uncheckedNote("a", ["sim", "test"]),
    uncheckedNote("b", ["sim"]),
  ];
  const after = (grade: "valid" | "invalid", gyre?: string) =>
    nextStepLines({ ...plainResult(grade, "", lines), otherCommands }, gyre);
  assertEquals(after("valid", "npx gyre"), [
    "Look for rare bugs: npx gyre sim 1",
  ]);
  assertEquals([after("invalid", "gyre"), after("valid")], [[], []]);
});

Deno.test("next steps: the report of a pass has all commands", () => {
  const invocation = { gyre: "g", program: "a", startedMs: 0, otherCommands };
  assertEquals(suggestAllAfterPass(invocation), {
    "Look for rare bugs": "g sim 1",
    "Look for leaks": "g leaks 2",
  });
});

Deno.test("next steps: a failure without events suggests nothing", () => {
  const stored = { ...storedIn("run"), nextSteps: { show: undefined } };
  assertEquals(nextStepLines(resultWith("invalid", { stored }), "gyre"), []);
});
