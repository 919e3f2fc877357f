/**
 * Runs a command whose flags are declared in a table. Each table entry defines a
 * flag's name, help text, default and validation. For an example, see
 * `lib/commands/test_options/flags.ts`.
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
  /** The exit code for a usage error. Defaults to 2. */
  usageExitCode?: number;
}

/**
 * Parses the arguments and calls `run`, or prints the help for `-h` and `--help`. A
 * {@linkcode UsageError} from the parser or from `run` is printed to stderr. All
 * other errors propagate.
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
    // A multi-line message ends with a command for the user to copy, which a suffix
    // would corrupt.
    const help = error.message.includes("\n") ? "" : " (try --help)";
    console.error(`${command.name}: ${error.message}${hint}${help}`);
    return command.usageExitCode ?? 2;
  }
}
