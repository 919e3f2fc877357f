/** Reads command lines of `gyre test` for tests that start no program. */
import { assert } from "@std/assert";
import { requestOf } from "../../lib/commands/challenges/arguments.ts";
import {
  type TestCommand,
  testCommandOf,
} from "../../lib/commands/test_options.ts";
import { givenValues, parseFlags } from "../../lib/util/command_line.ts";
import { TEST } from "../../lib/commands/test_flags.ts";

/** Reads arguments without `--bin`. It doesn't look for the program, so it needs no permission. */
export function testCommand(args: readonly string[]): TestCommand {
  const words = [...args, "--bin", Deno.execPath()];
  const parsed = parseFlags(TEST, words);
  assert(parsed !== "help");
  const request = requestOf(parsed, words, true);
  const program = {
    bin: Deno.execPath(),
    args: [...request.parsed.positionals, ...request.parsed.rest],
  };
  const command = testCommandOf(givenValues(parsed), request, program);
  return { ...command, options: { ...command.options, named: program } };
}
