import { assertEquals, assertRejects } from "@std/assert";
import {
  type CommandLine,
  runCommand,
  UsageError,
} from "../../lib/util/command_line.ts";
import { formatHelp } from "../../lib/util/help.ts";
import { replaced } from "../support/replaced.ts";

const COMMAND: CommandLine = { name: "brew", does: "makes tea", flags: {} };

async function run(args: string[], error?: Error, command = COMMAND) {
  const printed: string[] = [];
  using _console = replaced(console, {
    log: (text) => printed.push(`out: ${text}`),
    error: (text) => printed.push(`err: ${text}`),
  });
  const code = await runCommand(
    command,
    args,
    () => error ? Promise.reject(error) : 7,
  );
  return [code, ...printed];
}

Deno.test("runCommand: it returns the command's code, or prints the help", async () => {
  assertEquals(await run([]), [7]);
  assertEquals(await run(["--help"]), [0, `out: ${formatHelp(COMMAND)}`]);
});

Deno.test("runCommand: a usage error gets one line, the command's hint and its code", async () => {
  const error = new UsageError("no tea");
  assertEquals(await run([], error), [2, "err: brew: no tea (try --help)"]);
  const command = { ...COMMAND, hint: () => ": buy some", usageExitCode: 9 };
  assertEquals(await run([], error, command), [
    9,
    "err: brew: no tea: buy some (try --help)",
  ]);
});

Deno.test("runCommand: a tool's output comes first, and nothing follows a command to copy", async () => {
  const error = Object.assign(new UsageError("run\n  buy"), {
    output: "empty",
  });
  assertEquals(await run([], error), [
    2,
    "err: empty",
    "err: brew: run\n  buy",
  ]);
});

Deno.test("runCommand: other errors are passed on", async () => {
  await assertRejects(() => run([], new RangeError("bug")), RangeError);
});
