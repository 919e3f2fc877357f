/** Runs a program: creates the node that its command line asks for, and serves it. */
import { idOf } from "../node/hooks.ts";
import { Node } from "../node/node.ts";
import type { CommandLine } from "../../util/command_line.ts";
import { UsageError } from "../../util/usage.ts";
import { consoleToStderr } from "./console.ts";
import { currentProcess } from "./current_process.ts";
import { stderrLog } from "./log.ts";
import type { ServeOptions } from "./options.ts";
import { Outbox, type Output } from "./outbox.ts";
import {
  type NodeCommand,
  type ParsedCommand,
  readCommandLine,
} from "./program.ts";
import type { ProgramOptions, SetUp, Workloads } from "./program_types.ts";
import { plainEventLoop, type Process } from "./runtime.ts";
import { type Connect, serveNode } from "./serve.ts";

/** Options of {@linkcode run}. */
export interface RunOptions
  extends ProgramOptions, Pick<ServeOptions, "input" | "lines" | "output"> {
  /**
   * The command-line arguments, without the program's name.
   *
   * @default the arguments of the process
   */
  args?: readonly string[];
}

/** The keys of {@linkcode RunOptions}, used to reject unknown options. */
export const RUN_OPTIONS: Record<keyof RunOptions, true> = {
  args: true,
  commands: true,
  does: true,
  input: true,
  lines: true,
  name: true,
  output: true,
  version: true,
};

type RunProgramOptions =
  & Omit<RunOptions, "input" | "lines">
  & Pick<CommandLine, "examples">;

/** The options, with all defaults filled in. */
interface ResolvedOptions extends RunProgramOptions {
  name: string;
  args: readonly string[];
  output: Output;
}

/**
 * Reads the command line, and then prints the help or the version, or serves a
 * node. If the output is stdout, `console` is redirected to stderr until
 * this function returns.
 *
 * @param definition The function that sets up the node, or workloads by name.
 * @param connect Connects the node to its streams. It must write to `options.output`.
 * @returns The exit code: 0, 1 if a stream has failed, or 2 for an invalid command line.
 */
export async function runProgram(
  definition: SetUp | Workloads,
  options: RunProgramOptions,
  connect: Connect,
): Promise<number> {
  const process = await currentProcess();
  const resolved = resolveOptions(options, process);
  const restoreConsole = resolved.output === process.stdout
    ? consoleToStderr()
    : () => {};
  try {
    return await runCommandLine(process, definition, resolved, connect);
  } finally {
    restoreConsole();
  }
}

function resolveOptions(
  options: RunProgramOptions,
  process: Process,
): ResolvedOptions {
  const { output = process.stdout, ...rest } = options;
  const { name = "maelstrom-node", args = process.args } = rest;
  return { ...rest, name, args, output };
}

async function runCommandLine(
  process: Process,
  definition: SetUp | Workloads,
  options: ResolvedOptions,
  connect: Connect,
): Promise<number> {
  const { name, args, output } = options;
  let command: ParsedCommand;
  try {
    command = await readCommandLine(definition, args, options);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    await writeLine(process.stderr, `${name}: ${error.message}`);
    return 2;
  }
  if ("text" in command) {
    const failure = await writeLine(output, command.text.trimEnd());
    if (failure === undefined) return 0;
    const text = `stdout can't be written to: ${failure.message}`;
    await writeLine(process.stderr, `${name}: ${text}`);
    return 1;
  }
  return await createAndServe(command, options, connect);
}

async function createAndServe(
  { setUp, nodeOptions, serveOptions }: NodeCommand,
  { name, version, output }: ResolvedOptions,
  connect: Connect,
): Promise<number> {
  // The log and the node need each other. The prefix is computed for each line,
  // and shows "-" until `init` gives the node an id.
  const { log, flush } = stderrLog(
    serveOptions.logLevel,
    () => `${name} ${idOf(node) ?? "-"}`,
  );
  const node = new Node({ ...nodeOptions, log });
  setUp(node, log);
  const versionNote = version === undefined ? "" : `version ${version}, `;
  log("info", `${versionNote}waiting for init`);
  const code = await serveNode(node, { ...serveOptions, output, log }, connect);
  await flush();
  return code;
}

/** Writes a line. Returns the error if that fails. */
async function writeLine(
  output: Output,
  line: string,
): Promise<Error | undefined> {
  const outbox = new Outbox(output, Infinity, plainEventLoop);
  outbox.send(line);
  await outbox.flush();
  return outbox.failure;
}
