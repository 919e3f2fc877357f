/** Reads command lines of `gyre test`, without running the command. */
import { assert } from "@std/assert";
import { requestOf } from "../../lib/commands/shared/challenges/arguments.ts";
import {
  type TestCommand,
  testCommandOf,
} from "../../lib/commands/shared/test_options/options.ts";
import { givenValues, parseFlags } from "../../lib/util/command_line.ts";
import { TEST } from "../../lib/commands/shared/test_options/flags.ts";

/**
 * Reads the arguments of `gyre test`.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function readArguments(args: readonly string[]): TestCommand | "help" {
  const parsed = parseFlags(TEST, args);
  return parsed === "help"
    ? parsed
    : testCommandOf(givenValues(parsed), requestOf(parsed, args, true));
}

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
