/** Reads the command lines of tasks. */
import {
  type Arguments,
  type CommandLine,
  type Flags,
  parseFlags,
  UsageError,
} from "../lib/util/command_line.ts";
import { formatHelp } from "../lib/util/help.ts";

/** Prints an error to stderr, and ends the task with exit code 2. */
export function usageError(line: { name: string }, reason: string): never {
  console.error(`${line.name}: ${reason} (try --help)`);
  Deno.exit(2);
}

/** Reads the command line of a task. `--help` and errors end the task. */
export function readTask<const T extends Flags>(
  line: CommandLine<T>,
): Arguments<T> {
  try {
    const parsed = parseFlags(line, Deno.args);
    if (parsed !== "help") return parsed;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    usageError(line, error.message);
  }
  const common = Object.keys(line.flags);
  console.log(formatHelp({ common, ...line }, Deno.args));
  Deno.exit(0);
}
