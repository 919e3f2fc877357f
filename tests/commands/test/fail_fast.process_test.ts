/** The command lines that stop early. */
import { assert, assertEquals } from "@std/assert";
import { singleRequest } from "../../../lib/commands/challenges/arguments.ts";
import { TEST_COMMAND } from "../../../lib/commands/test/main.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { parseFlags } from "../../../lib/util/command_line.ts";
import { test } from "../../support/permissions.ts";

const STOPPING = [
  "2",
  "2 --json --fail-fast",
  "-w unique-ids --fail-fast",
  "2 --no-fail-fast --fail-fast",
];
const WHOLE = ["2 --no-fail-fast", "2 --json", "2 -w unique-ids"];

test("fail fast: it is on for a challenge and with --fail-fast, and off for the command lines of scripts", async () => {
  for (const line of [...STOPPING, ...WHOLE]) {
    const args = [...line.split(" "), "--bin", Deno.execPath()];
    const parsed = parseFlags(TEST, args);
    assert(parsed !== "help");
    const { options } = await TEST_COMMAND.prepare(
      singleRequest(parsed, args),
      {
        gyre: "gyre",
        warn() {},
        build: () => Promise.reject(new Error("there is nothing to build")),
      },
    );
    assertEquals(options.test.failFast, STOPPING.includes(line), line);
  }
});
