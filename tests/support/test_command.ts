/** Reads command lines of `gyre test`, without running the command. */
import { assert } from "@std/assert";
import { singleRequest } from "../../lib/commands/challenges/arguments.ts";
import {
  readTestCommand,
  type TestCommand,
} from "../../lib/commands/test_options/options.ts";
import { givenValues, parseFlags } from "../../lib/util/command_line.ts";
import { TEST } from "../../lib/commands/test_options/flags.ts";

/**
 * Reads the arguments of `gyre test`.
 *
 * @throws {UsageError} An argument is wrong.
 */
export function readArguments(args: readonly string[]): TestCommand | "help" {
  const parsed = parseFlags(TEST, args);
  return parsed === "help"
    ? parsed
    : readTestCommand(givenValues(parsed), singleRequest(parsed, args, true));
}

/** Reads arguments without `--bin`. It doesn't look for the program, so it needs no permission. */
export function testCommand(args: readonly string[]): TestCommand {
  const words = [...args, "--bin", Deno.execPath()];
  const parsed = parseFlags(TEST, words);
  assert(parsed !== "help");
  const request = singleRequest(parsed, words, true);
  const program = {
    bin: Deno.execPath(),
    args: [...request.parsed.positionals, ...request.parsed.rest],
  };
  const command = readTestCommand(givenValues(parsed), request, program);
  return { ...command, options: { ...command.options, named: program } };
}
