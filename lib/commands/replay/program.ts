/** Chooses the program of a replay: the run's own, or the one that `--bin` names. */
import { dirname, join } from "node:path";
import type { OpenRun } from "../../tools/debugging/stored_run.ts";
import type { NodeCommand } from "../../tools/languages/runtime.ts";
import { warnOfForeignFiles } from "../../tools/languages/shared/ownership.ts";
import { ProgramError } from "../../tools/languages/shared/program_errors.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import { ENV_FILE, readEnvFile } from "../../tools/report/secrets/env_file.ts";
import { UsageError } from "../../util/command_line.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import { plainText } from "../../tools/util/plain_text.ts";
import { HIDDEN } from "../../testing/util/secrets.ts";
import { build } from "../program/build.ts";
import type { Start } from "../challenges/edit_request.ts";
import { programArguments } from "../challenges/raw_arguments.ts";
import { withProgramFor } from "../picking/programs.ts";
import { resolveProgram } from "../program/program.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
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

function storedProgram({ program, isOwn, file }: OpenRun): NodeCommand {
  if (!isOwn) {
    throw new UsageError(
      "this run is not in the working directory's store/, so someone else may have chosen its program: name one with --bin, or change the directory",
    );
  }
  if (program) return withValues(program, file);
  throw new UsageError(
    "this run's nodes ran inside the simulator: name a program with --bin, such as main.ts",
  );
}

/** Restores the values of a program's variables. Runs of earlier versions have them in the program itself. */
function withValues(program: NodeCommand, messagesFile: string): NodeCommand {
  const hidden = Object.entries(program.env ?? {})
    .flatMap(([name, value]) => value === HIDDEN ? [name] : []);
  if (hidden.length === 0) return program;
  const directory = dirname(messagesFile);
  const env = readEnvFile(directory) ?? {};
  const missing = hidden.filter((name) => !Object.hasOwn(env, name));
  if (missing.length === 0) return { ...program, env };
  const path = join(directory, ENV_FILE);
  const names = joinWithAnd(missing);
  const command = shellCommand("--bin", [
    program.bin,
    ...programArguments(program.args),
  ]);
  throw new UsageError(plainText(
    `the program needs ${names} from ${path}, which is missing, damaged or another user's: export ${names} in your shell, and add ${command}`,
  ));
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
