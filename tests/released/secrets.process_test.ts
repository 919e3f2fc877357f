/**
 * Runs that `gyre test` has stored with the values of `--env`, which their nodes have
 * printed. The report of version 0.2.0 lacks its styles and scripts, to keep it small.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals, assertNotMatch } from "@std/assert";
import { REPLAY } from "../../lib/commands/replay/flags.ts";
import { prepareProgram } from "../../lib/commands/replay/program.ts";
import { openRun } from "../../lib/tools/debugging/stored_run.ts";
import { parseWithoutHelp } from "../../lib/util/command_line.ts";
import { test } from "../support/permissions.ts";
import { everyResponse, served } from "../support/report/served.ts";

const STORE = fileURLToPath(new URL("runs", import.meta.url));
/** The variables of the runs of commit f8e3e4a1 and of version 0.2.0. */
const RUNS = {
  "/echo/20270105T000000.000Z": {
    SAVED: "it's <sesame> é",
    LOUD: "1",
    TOKEN: "sesame123",
  },
  "/echo/20270110T000000.000Z": {
    LINES: "ЖЗИЙ\nЛПФЦ",
    QUOTES: `Ч'Ш"ЩЪ'ЫЬ`,
    WORDS: "ЭЮЯ БГД ЭЯЮ ДГБ",
    LOUD: "1",
  },
};

test("gyre serve shows released runs without the values of --env", () => {
  for (const [url, body] of everyResponse(STORE)) {
    assertNotMatch(body, /sesame|LOUD\W+1|[А-Я]|\\u04/, url);
  }
  for (const run of Object.keys(RUNS)) {
    const path = `${run}/results.json`;
    const stored = JSON.parse(readFileSync(join(STORE, path), "utf8"));
    const shown = JSON.parse(served(STORE, path).body);
    assertEquals(
      [shown.verdict, shown.figures],
      [stored.verdict, stored.figures],
    );
  }
});

test("gyre replay gives a released run's program its variables", async () => {
  for (const [path, variables] of Object.entries(RUNS)) {
    const run = await openRun(join(STORE, path));
    const program = { ...run.program!, bin: Deno.execPath() };
    const { env } = await prepareProgram(
      { ...run, program, isOwn: true },
      parseWithoutHelp(REPLAY, []),
    );
    assertEquals(env, variables);
  }
});
