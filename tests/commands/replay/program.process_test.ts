/** The program that `gyre replay` starts. */
import { match } from "node:assert/strict";
import { assertEquals } from "@std/assert";
import { REPLAY } from "../../../lib/commands/replay/flags.ts";
import { main } from "../../../lib/commands/replay/main.ts";
import { prepareProgram } from "../../../lib/commands/replay/program.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";
import { runMain } from "../../support/run_script.ts";
import { refusal, words } from "../helpers.ts";

const DENO = Deno.execPath();
const STORED = { bin: DENO, args: ["stored"], env: { A: "1" } };

async function start(args: string[], run = {}) {
  const { args: passed, env } = await prepareProgram(
    { program: STORED, isOwn: true, ...run } as never,
    parseWithoutHelp(REPLAY, args),
  );
  return [passed, env];
}

test("replay: only the run's own program gets the stored arguments and variables", async () => {
  assertEquals(await start([]), [["stored"], { A: "1" }]);
  assertEquals(await start(["--", "own"]), [["own"], { A: "1" }]);
  assertEquals(await start(["--bin", DENO], { isOwn: false }), [[], undefined]);
});

test("replay: it starts no program that someone else has chosen, and none for the simulator", async () => {
  assertEquals([
    await refusal(() => start([], { isOwn: false })),
    await refusal(() => start([], { program: undefined })),
  ], [
    "this run is not in the working directory's store/, so someone else may have chosen its program: name one with --bin, or change the directory",
    "this run's nodes ran inside the simulator: name a program with --bin, such as main.ts",
  ]);
});

test("replay: it takes one node, and then at most one run", async () => {
  for (const line of ["", "n1 a b", "n1 n20"]) {
    match(
      (await runMain(main, ...words(line))).stderr,
      /^gyre replay: name one node, and then the run/,
      line,
    );
  }
});
