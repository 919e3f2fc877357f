/** The commands that record a program in `gyre.json`. */
import { ProgramError } from "../../tools/languages/shared/program_errors.ts";
import type { Flags } from "../../util/command_line.ts";
import { plainText } from "../../tools/util/plain_text.ts";
import { leadingChallenges, singleRequest } from "../challenges/arguments.ts";
import { commonValues } from "../challenges/common_values.ts";
import { envFlags, programArguments } from "../challenges/raw_arguments.ts";
import type { Selection } from "../challenges/selection.ts";
import { UnclearProgram } from "../picking/words.ts";
import { shellCommand } from "./typed_command.ts";

/** Returns the command that saves a program for one challenge, or for "all". */
export type SaveCommand = (
  challenge: string,
  bin: string,
  args?: readonly string[],
) => string;

/** Creates a {@linkcode SaveCommand} that keeps the user's variables and arguments, because the programs may need them. */
export function createSaveCommand<T extends Flags>(
  { parsed, args }: Pick<Selection<T>, "parsed" | "args">,
  gyre: string,
): SaveCommand {
  const { env = [] } = commonValues(parsed);
  const challengeCount = leadingChallenges(parsed, args).length;
  // A single challenge may also follow the options.
  const positionals = challengeCount > 0
    ? parsed.positionals.slice(challengeCount)
    : singleRequest(parsed, args).parsed.positionals;
  const typedArgs = [...positionals, ...parsed.rest];
  return (challenge, bin, programArgs = typedArgs) => {
    const words = ["test", challenge];
    const isDefaultBin = challenge === "all" && bin === ".";
    if (!isDefaultBin) words.push("--bin", bin);
    words.push(...envFlags(Object.fromEntries(env)), "--save");
    words.push(...programArguments(programArgs));
    return plainText(shellCommand(gyre, words));
  };
}

/** Adds a command to the error about an unclear program. Returns any other error unchanged. */
export function withSaveCommand<T extends Flags>(
  error: unknown,
  selection: Pick<Selection<T>, "parsed" | "args">,
  gyre: string,
): unknown {
  if (!(error instanceof UnclearProgram)) return error;
  const { message, challenge, candidate, candidates } = error;
  const command = createSaveCommand(selection, gyre)(challenge, candidate);
  return new ProgramError(
    `${message}. To record your choice, for example:\n  ${command}`,
    candidates,
  );
}
