/** A run that `gyre test` of commit f8e3e4a1 has stored with the values of `--env`. Its node has printed one of them. */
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
const RUN = "/echo/20270105T000000.000Z";

test("gyre serve shows a released run without the values of --env", () => {
  for (const [url, body] of everyResponse(STORE)) {
    assertNotMatch(body, /sesame|LOUD\W+1/, url);
  }
  const stored = JSON.parse(
    readFileSync(join(STORE, RUN, "results.json"), "utf8"),
  );
  const shown = JSON.parse(served(STORE, `${RUN}/results.json`).body);
  assertEquals(shown.figures, stored.figures);
});

test("gyre replay gives a released run's program its variables", async () => {
  const run = await openRun(join(STORE, RUN));
  const program = { ...run.program!, bin: Deno.execPath() };
  const { env } = await prepareProgram(
    { ...run, program, isOwn: true },
    parseWithoutHelp(REPLAY, []),
  );
  assertEquals(env, {
    SAVED: "it's <sesame> é",
    LOUD: "1",
    TOKEN: "sesame123",
  });
});
