/**
 * Runs a command that a table of flags describes. One entry of the table has a flag's
 * name, help, default and validation: see `lib/commands/test_flags.ts`.
 */
import { type CommandHelp, formatHelp } from "./help.ts";
import { type Arguments, parseFlags, type Syntax } from "./parse_flags.ts";
import { type Flags, UsageError } from "./usage.ts";

export * from "./parse_flags.ts";
export * from "./usage.ts";

/** The syntax and the help of a command. */
export interface CommandLine<T extends Flags = Flags>
  extends Syntax<T>, CommandHelp<T> {
  /** Returns advice to append to the message of an error. */
  hint?(error: UsageError, args: readonly string[]): string;
  /** The exit code for a wrong command line. The default is 2. */
  usageExitCode?: number;
}

/**
 * Reads a command line and runs the command. It prints the help for `--help`, and
 * one line for a {@linkcode UsageError}, even if `run` throws it.
 *
 * @returns The exit code.
 */
export async function runCommand<T extends Flags>(
  command: CommandLine<T>,
  args: readonly string[],
  run: (parsed: Arguments<T>) => number | Promise<number>,
): Promise<number> {
  try {
    const parsed = parseFlags(command, args);
    if (parsed !== "help") return await run(parsed);
    console.log(formatHelp(command, args));
    return 0;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    if (error.output !== undefined) console.error(error.output);
    const hint = command.hint?.(error, args) ?? "";
    // A message of several lines ends with a command to copy, so nothing may follow.
    const help = error.message.includes("\n") ? "" : " (try --help)";
    console.error(`${command.name}: ${error.message}${hint}${help}`);
    return command.usageExitCode ?? 2;
  }
}
