/** The end of a verdict, and the verdict of a test in a watch. */
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { assertEquals } from "@std/assert";
import type {
  Output,
  RunContext,
  Task,
  Workshop,
} from "../../../../lib/commands/challenges/command.ts";
import { runAndPrint } from "../../../../lib/commands/challenges/run_one.ts";
import { eventsIn } from "../../../../lib/commands/shared/round/round.ts";
import { TEST } from "../../../../lib/commands/test_options/flags.ts";
import { failureLine } from "../../../../lib/commands/test/watch/last_line.ts";
import { resultWith, storedIn } from "../../../support/results.ts";
import { plainEnding } from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import type { Story } from "../../../../lib/tools/diagnosis/story/story.ts";
import type { CommandResult } from "../../../../lib/tools/report/terminal/command_result.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { runMain } from "../../../support/run_script.ts";
import { mark } from "../../../support/source/sources.ts";
import { failure, note } from "../../../support/report/story_parts.ts";

const FAILED = resultWith("invalid", {
  ending: { ...plainEnding("invalid"), failure: { kind: "lost" } },
  summary: "a value is lost",
  lines: ["verdict", "details"],
});
const PLACE = `Details: ${join("run", "index.html")}`;

const task: Task<null> = { options: null, needs: "core", errorGrade: "failed" };

/** Returns a failed test with a story. */
function withStory(parts: Partial<Story> = {}): CommandResult {
  const json = failure({
    headline: {
      line: "invalid",
      heading: "n0 exited.",
      error: "boom",
    } as never,
    notes: [note("Fix", "retry.")],
    ...parts,
  });
  const stored = { ...storedIn("run"), nextSteps: { show: [] } };
  return { ...FAILED, kind: "run", lines: ["invalid."], json, stored } as never;
}

async function printed(
  result: CommandResult,
  changes: Partial<Output> = {},
  finding?: CommandResult,
  overrides: object = {},
): Promise<string[]> {
  const command = {
    line: TEST,
    gyre: "gyre",
    prepare: () => Promise.resolve(task),
    search: () => Promise.resolve({ task, finding }),
    run: () => Promise.resolve(result),
    ...overrides,
  };
  const output = {
    isJson: false,
    isVerbose: false,
    isRow: false,
    isWatched: false,
    ...changes,
  };
  const { stdout } = await runMain(() =>
    runAndPrint(command, task, {} as Workshop, output).then(() => 0)
  );
  return stripVTControlCharacters(stdout).split("\n").filter(Boolean);
}

test("verdict: a story ends with its verdict, except in a watch, whose last line has it", async () => {
  const start = ["invalid.", "Fix: retry.", PLACE];
  const whole = [...start, "Messages and logs: gyre show run", "invalid."];
  assertEquals(await printed(withStory()), whole);
  assertEquals(await printed(withStory(), { isWatched: true }), start);
  assertEquals(
    await printed(withStory(), { isWatched: true, isVerbose: true }),
    whole,
  );
});

test("verdict: the last one repeats the first, even if the story describes a second run", async () => {
  const aboutRepeat = ["A second run:", "Worse."];
  const lines = await printed(withStory({ run: "repeat", aboutRepeat }));
  assertEquals([lines[0], lines.at(-1)], ["invalid.", "invalid."]);
  assertEquals(lines.filter((line) => aboutRepeat.includes(line)), aboutRepeat);
});

test("verdict: if only source follows the opening, all of the opening is repeated, even in a watch", async () => {
  const lines = ["invalid, but:", "table"];
  const starts = async (parts: Partial<Story>, isWatched = false) => {
    const result = { ...withStory({ isComplete: true, ...parts }), lines };
    const all = await printed(result, { isWatched });
    return [all.filter((line) => line === lines[0]).length, all.at(-1)];
  };
  const places = [mark(1, { file: undefined })];
  const quoting = { hasLookedForLines: true, places };
  assertEquals(await starts(quoting), [2, "table"]);
  assertEquals(await starts(quoting, true), [2, "table"]);
  assertEquals(await starts({ hasLookedForLines: true }, true), [1, PLACE]);
  assertEquals(await starts({ places }, true), [1, PLACE]);
  assertEquals(await printed(FAILED), FAILED.lines);
});

test("watch: only a failure of another kind pushes the search's finding off the screen", async () => {
  const below = (grade: "valid" | "unknown" | "invalid", kind: string) =>
    printed(
      { ...FAILED, ending: { ...plainEnding(grade), failure: { kind } } },
      {},
      FAILED,
    );
  assertEquals(await below("invalid", "lost"), ["verdict"]);
  assertEquals(await below("valid", "other"), ["verdict"]);
  assertEquals(await below("unknown", "other"), ["verdict"]);
  assertEquals(await below("invalid", "other"), FAILED.lines);
  assertEquals(
    await printed(FAILED, { isVerbose: true }, FAILED),
    FAILED.lines,
  );
});

test("watch: it learns of a failure before the search for lines, and its last line has the final problem", async () => {
  const journal = join(temporaryFolder(), "journal");
  const line = () =>
    failureLine(eventsIn(journal).filter((e) => e.kind === "result"));
  let early: string | undefined;
  await printed(FAILED, {}, undefined, {
    round: { journal },
    run(_: null, { printOpening, stored }: RunContext) {
      printOpening!(FAILED);
      stored!(FAILED);
      early = line();
      return Promise.resolve(withStory());
    },
  });
  assertEquals(
    [early, line()],
    ["What failed: a value is lost", "What failed: n0 exited. boom"],
  );
});

Deno.test("watch: the last line prefers the search's finding, and names the row of a table", () => {
  const ending = FAILED.ending;
  const step = (step: "search" | "test", name: string, problem?: string) =>
    ({ kind: "result", step, name, ending, problem }) as const;
  const results = [
    step("test", "1"),
    step("test", "2", "a"),
    step("search", "4", "b"),
  ];
  assertEquals([1, 2, 3].map((count) => failureLine(results.slice(0, count))), [
    undefined,
    "What failed in 2: a",
    "What failed in 4: b",
  ]);
});
