/** Chooses the program of a replay: the run's own, or the one that `--bin` names. */
import type { OpenRun } from "../../tools/debugging/stored_run.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import { warnOfForeignFiles } from "../../tools/languages/shared/ownership.ts";
import { ProgramError } from "../../tools/languages/shared/program_errors.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { UsageError } from "../../util/command_line.ts";
import { build } from "../shared/build.ts";
import type { Start } from "../shared/challenges/edit_request.ts";
import { withProgramFor } from "../shared/picking/programs.ts";
import { resolveProgram } from "../shared/program.ts";
import { REPLAY, type ReplayArguments } from "./flags.ts";

/**
 * Builds the program, or finds its interpreter.
 *
 * @throws {UsageError} There is no program that Gyre may start.
 */
export async function prepareProgram(
  run: OpenRun,
  parsed: ReplayArguments,
): Promise<NodeCommand> {
  const { challenge } = run;
  const { bin } = parsed.values;
  const warn = (text: string) => console.error(`${REPLAY.name}: ${text}`);
  warnOfForeignFiles(warn);
  if (bin !== undefined) {
    const prepareNamed = (path: string, stated?: Start) =>
      prepare(path, stated, parsed);
    return await withProgramFor(challenge, bin, prepareNamed, warn);
  }
  const stored = storedProgram(run);
  const prepareStored = (path: string) => prepare(path, stored, parsed);
  return await withProgramFor(challenge, stored.bin, prepareStored, warn);
}

function storedProgram({ program, isOwn }: OpenRun): NodeCommand {
  if (!isOwn) {
    throw new UsageError(
      "this run is not in the working directory's store/, so someone else may have chosen its program: name one with --bin, or change the directory",
    );
  }
  if (program) return program;
  throw new UsageError(
    "this run's nodes ran inside the simulator: name a program with --bin, such as main.ts",
  );
}

/**
 * Returns the command that starts a program, after building it if it is source.
 *
 * @param start The program's usual arguments and variables. Arguments after
 * `--` replace the usual arguments.
 */
async function prepare(
  path: string,
  start: Start | undefined,
  { values: { wait }, rest }: ReplayArguments,
): Promise<NodeCommand> {
  const usualArgs = start?.args ?? [];
  const args = rest.length > 0 ? rest : usualArgs;
  const env = start?.env;
  const source = sourceAt(path);
  if (source) {
    const purpose = wait ? "debugger" : "real-time";
    return { bin: await build(source, purpose, console.error), args, env };
  }
  if (!isWebAssembly(path)) return resolveProgram(path, args, env);
  throw new ProgramError(
    "WebAssembly is no ordinary process: name the source, or a native build",
  );
}
