/** The verdict of a test in the few rows that a watch has for it. */
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { assertEquals } from "@std/assert";
import type {
  RunContext,
  Task,
  Workshop,
} from "../../lib/commands/shared/challenges/command.ts";
import { runAndPrint } from "../../lib/commands/shared/challenges/run_one.ts";
import { eventsIn } from "../../lib/commands/shared/round/round.ts";
import { TEST } from "../../lib/commands/shared/test_options/flags.ts";
import { resultWith, storedIn } from "../support/results.ts";
import { plainEnding } from "../../lib/tools/diagnosis/analysis/ending.ts";
import type {
  CheckResult,
  CommandResult,
} from "../../lib/tools/report/terminal/command_result.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { runMain } from "../support/run_script.ts";
import { uncheckedNote } from "../../lib/tools/diagnosis/words/note.ts";

const FAILED = resultWith("invalid", {
  ending: { ...plainEnding("invalid"), failureKind: "lost" },
  lines: ["verdict", "details"],
});

const task: Task<null> = { options: null, needs: "core", errorGrade: "failed" };

async function printed(
  changes: Partial<CheckResult>,
  rows: number | undefined,
  finding?: CommandResult,
  overrides: object = {},
): Promise<string[]> {
  const command = {
    line: TEST,
    prepare: () => Promise.resolve(task),
    search: () => Promise.resolve({ task, finding }),
    run: () => Promise.resolve({ ...FAILED, ...changes }),
    ...overrides,
  };
  const output = { isJson: false, isVerbose: false, isRow: false, rows };
  const { stdout } = await runMain(() =>
    runAndPrint(command, task, {} as Workshop, output).then(() => 0)
  );
  return stripVTControlCharacters(stdout).trimEnd().split("\n");
}

test("watch: only a failure of another kind pushes the search's finding off the screen", async () => {
  const other = { ...FAILED.ending, failureKind: "other" };
  assertEquals(await printed({}, 9, FAILED), ["verdict"]);
  for (const grade of ["valid", "unknown"] as const) {
    assertEquals(await printed({ ending: { ...other, grade } }, 9, FAILED), [
      "verdict",
    ]);
  }
  assertEquals(await printed({ ending: other }, 9, FAILED), FAILED.lines);
  assertEquals(await printed({}, undefined, FAILED), FAILED.lines);
});

test("watch: a pass with too many hints keeps its limits and its report, but not a long command", async () => {
  const lines = ["valid", "a", "b", "c", uncheckedNote("races")];
  const repeat = "x".repeat(1000);
  assertEquals(
    await printed({
      ending: plainEnding("valid"),
      lines,
      stored: storedIn("run"),
      repeat,
    }, 5),
    [
      "valid",
      "a",
      "    … 2 more lines",
      "Not checked: races.",
      `Details: ${join("run", "index.html")}`,
    ],
  );
});

test("watch: it learns of a failure once, and before the search for lines", async () => {
  const journal = join(temporaryFolder(), "journal");
  let early: unknown;
  await printed({}, 9, undefined, {
    round: { journal },
    run(_: null, { printOpening, stored }: RunContext) {
      printOpening!(FAILED);
      stored!(FAILED);
      early = eventsIn(journal);
      return Promise.resolve(FAILED);
    },
  });
  const events = [{
    kind: "result",
    step: "test",
    name: "",
    ending: FAILED.ending,
  }];
  assertEquals<unknown>([early, eventsIn(journal)], [events, events]);
});
