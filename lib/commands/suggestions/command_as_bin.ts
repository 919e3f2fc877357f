/** Corrects a command line whose `--bin` is a whole command, such as "./node --fast". */
import { type Flags, UsageError } from "../../util/command_line.ts";
import { quoted } from "../../tools/util/shell.ts";
import {
  endOfOptions,
  envFlags,
  programArguments,
} from "../challenges/raw_arguments.ts";
import { readProgramWords } from "../program/program_words.ts";
import { changeFlags } from "./same_command.ts";
import { shellCommand } from "./typed_command.ts";

/** A command as the user has typed it. */
interface Typed {
  /** The words before the arguments, such as "gyre test", for a shell. */
  start: string;
  flags: Flags;
  args: readonly string[];
}

/**
 * Checks the value of `--bin`.
 *
 * @throws {UsageError} It is a command. The message has the form that works.
 */
export function refuseCommandAsBin(
  bin: string,
  { start, flags, args }: Typed,
): void {
  const program = readProgramWords(bin);
  if (program === undefined) return;
  const variables = envFlags(program.env);
  if (variables.length > 0 && !("env" in flags)) return;
  const changed = changeFlags(flags, args, { bin: program.bin });
  const end = endOfOptions(changed);
  const command = shellCommand(start, [
    ...changed.slice(0, end),
    ...variables,
    ...programArguments([...program.args, ...changed.slice(end + 1)]),
  ]);
  throw new UsageError(
    `--bin takes one path, but ${
      quoted(bin)
    } is a command. Run this instead:\n  ${command}`,
  );
}
