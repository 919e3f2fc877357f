/**
 * Runs a node on the stdin and stdout of a process, in Deno, Node.js or Bun.
 *
 * @module
 */
import { TextLineStream } from "./text_line_stream.ts";
import { checkNames } from "../util/check_names.ts";
import { type AnyNode, idOf, Node } from "../node/node.ts";
import { hearUnhandled } from "../util/unhandled.ts";
import { consoleToStderr } from "./console.ts";
import { currentProcess } from "./current_process.ts";
import { nextTurn } from "./event_loop.ts";
import { filteredLog, stderrLog } from "./log.ts";
import { Memory } from "./memory.ts";
import { Outbox, type Output } from "./outbox.ts";
import {
  type ParsedCommand,
  type ProgramOptions,
  readCommandLine,
  type SetUp,
  type Subcommand,
} from "./program.ts";
import { UsageError } from "../util/usage.ts";
import { collect, plainEventLoop, type Process } from "./runtime.ts";
import { SERVE_DEFAULTS, serveOn, type ServeOptions } from "./serve.ts";
import { inputHint } from "./input_hint.ts";

export type { Input } from "./inbox.ts";
export { type StderrLog, stderrLog } from "./log.ts";
export type { Output };
export type {
  ProgramOptions,
  SetUp,
  Subcommand,
  SubcommandOption,
} from "./program.ts";
export type { ServeOptions };

/** The names of {@linkcode ServeOptions}. */
const SERVE_OPTIONS: Record<keyof ServeOptions, true> = {
  input: true,
  lines: true,
  log: true,
  logLevel: true,
  maxLineBytes: true,
  maxOutputBytes: true,
  output: true,
};

/**
 * Runs a node on stdin and stdout until the end of the input, SIGTERM, SIGINT
 * or a closed stdout. Then it settles every pending RPC, waits up to 1 s for
 * running handlers, and writes the remaining output. The log goes to stderr
 * unless `log` is set here or in the node's options.
 *
 * While the node uses the process's own stdout:
 * - `console.log` and the other `console` methods print to stderr, because
 *   stdout carries only messages. Two things still reach stdout and break the
 *   protocol: text printed before this call, and direct writes through
 *   `Deno.stdout` or `process.stdout`. Use `console.error` there.
 * - An unhandled promise rejection does not end the process. It is logged and
 *   counted as a failure.
 *
 * @example
 * ```ts ignore
 * import { Node } from "@gyre/node";
 * import { serve } from "@gyre/node/stdio";
 *
 * const node = new Node();
 * node.on<{ echo: unknown }>("echo", ({ body }) => ({ echo: body.echo }));
 * Deno.exit(await serve(node));
 * ```
 *
 * @param options Input, output, limits and log.
 * @returns The exit code: 0, or 1 if stdout was closed.
 * @throws {RangeError} `logLevel` is unknown.
 * @throws {TypeError} An option is unknown.
 */
export async function serve(
  node: AnyNode,
  options: ServeOptions = {},
): Promise<number> {
  checkNames(options, SERVE_OPTIONS, "serve");
  const listen = () => hearUnhandled((reason) => node.unhandled(reason));
  // Before the first await: the node's set-up may have left a rejected promise.
  let stopListening = options.output === undefined ? listen() : undefined;
  try {
    const process = await currentProcess();
    if (options.output === process.stdout) stopListening ??= listen();
    return await serveIn(process, node, options);
  } finally {
    stopListening?.();
  }
}

async function serveIn(
  process: Process,
  node: AnyNode,
  options: ServeOptions,
): Promise<number> {
  const {
    input = process.stdin,
    output = process.stdout,
    lines = new TextLineStream(),
    logLevel = SERVE_DEFAULTS.logLevel,
  } = options;
  const { log, flush } = options.log
    ? { log: filteredLog(options.log, logLevel), flush: () => {} }
    : stderrLog(logLevel, () => idOf(node) ?? "node");
  const memory = new Memory(() => node.pendingCount, {
    ...process,
    collect: process.collect ?? collect,
    now: () => performance.now(),
  });
  const restoreConsole = output === process.stdout
    ? consoleToStderr()
    : () => {};
  try {
    return await serveOn(
      node,
      { ...options, lines, log, ...process.quicker?.(input, output) },
      {
        ...process,
        repliesAtOnce: true,
        hintFor: inputHint,
        used: () => memory.used(),
      },
    );
  } finally {
    restoreConsole();
    memory.stop();
    await nextTurn(plainEventLoop); // the runtime reports the last rejections only then
    await flush();
  }
}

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

/** The names of {@linkcode RunOptions}. */
const RUN_OPTIONS: Record<keyof RunOptions, true> = {
  args: true,
  commands: true,
  does: true,
  input: true,
  lines: true,
  name: true,
  output: true,
  version: true,
};

/**
 * Reads the command line and runs a node on stdin and stdout, as
 * {@linkcode serve} does. `--help` lists the options. Every node has
 * `--rpc-timeout`, `--reap-interval`, `--max-pending`, `--max-running`,
 * `--max-line-bytes`, `--first-msg-id` and `--log-level`. After a wrong option, the
 * program prints one line to stderr and ends.
 *
 * From this call on, `console.log` prints to stderr. That includes the set-up
 * function and modules that `load` imports.
 *
 * @example A program with one node
 * ```ts ignore
 * import type { Node } from "@gyre/node";
 * import { run } from "@gyre/node/stdio";
 *
 * function setUp(node: Node): void {
 *   node.on<{ echo: unknown }>("echo", ({ body }) => ({ echo: body.echo }));
 * }
 * Deno.exit(await run(setUp)); // in Node.js and Bun: process.exit(await run(setUp))
 * ```
 *
 * @example A program with several nodes, such as `dist/node counter`
 * ```ts ignore
 * import { echo, pnCounter } from "@gyre/node";
 * import { run } from "@gyre/node/stdio";
 *
 * const code = await run({
 *   echo: { does: "echoes requests", load: () => echo },
 *   counter: { does: "counts up and down", load: () => pnCounter },
 * });
 * Deno.exit(code);
 * ```
 *
 * @param node The function that sets up the node, or workloads by name. The first argument selects one of them. Without it, the first workload runs.
 * @param options The program's name, version, arguments, input and output.
 * @returns The exit code of {@linkcode serve}, or 2 for a wrong command line.
 * @throws {TypeError} An option is unknown.
 */
export async function run(
  node: SetUp | Readonly<Record<string, Subcommand>>,
  options: RunOptions = {},
): Promise<number> {
  checkNames(options, RUN_OPTIONS, "run");
  const process = await currentProcess();
  const { output = process.stdout } = options;
  const restoreConsole = output === process.stdout
    ? consoleToStderr()
    : () => {};
  try {
    return await runIn(process, node, { ...options, output });
  } finally {
    restoreConsole();
  }
}

async function runIn(
  process: Process,
  node: SetUp | Readonly<Record<string, Subcommand>>,
  options: RunOptions & { output: Output },
): Promise<number> {
  const {
    name = "maelstrom-node",
    version,
    args = process.args,
    input,
    lines,
    output,
  } = options;
  let command: ParsedCommand;
  try {
    command = await readCommandLine(node, args, { ...options, name });
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    await write(process.stderr, `${name}: ${error.message}`);
    return 2;
  }
  if ("text" in command) {
    const failure = await write(output, command.text.trimEnd());
    if (failure === undefined) return 0;
    const text = `stdout can't be written to: ${failure.message}`;
    await write(process.stderr, `${name}: ${text}`);
    return 1;
  }
  const { setUp, nodeOptions, serveOptions } = command;
  const { log, flush } = stderrLog(
    serveOptions.logLevel,
    () => `${name} ${idOf(made) ?? "-"}`,
  );
  const made = new Node({ ...nodeOptions, log });
  setUp(made, log);
  const versioned = version === undefined ? "" : `version ${version}, `;
  log("info", `${versioned}waiting for init`);
  const code = await serve(made, {
    ...serveOptions,
    input,
    lines,
    output,
    log,
  });
  await flush();
  return code;
}

/** Writes a line. Returns the error if that fails. */
async function write(output: Output, line: string): Promise<Error | undefined> {
  const outbox = new Outbox(output, Infinity, plainEventLoop);
  outbox.send(line);
  await outbox.flush();
  return outbox.failure;
}
