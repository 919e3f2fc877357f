/**
 * Runs a node on the stdin and stdout of a process, in Deno, Node.js or Bun.
 *
 * @module
 */
import type { AnyNode } from "../node/node.ts";
import { optionsOrEmpty } from "../../util/call_form.ts";
import { checkNames } from "../../util/check_names.ts";
import { copyData } from "../../util/copy_data.ts";
import { CALL_FORMS } from "./call_forms.ts";
import { SERVE_OPTIONS, type ServeOptions } from "./options.ts";
import type { SetUp, Subcommand } from "./program_types.ts";
import { RUN_OPTIONS, type RunOptions, runProgram } from "./run.ts";
import { connectTo, serveNode } from "./serve.ts";

export type { Input } from "./inbox.ts";
export type { Output } from "./outbox.ts";
export type {
  ProgramOptions,
  SetUp,
  Subcommand,
  SubcommandOption,
} from "./program_types.ts";
export type { RunOptions, ServeOptions };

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
 *   `Deno.stdout` or `process.stdout`. Use `console.error` instead.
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
 * @returns The exit code: 0, or 1 if stdin or stdout failed. A stdout that was closed
 * before startup doesn't fail, because the runtime replaces it with `/dev/null`. In
 * Deno, a stdout that another process has made non-blocking fails when it is full.
 * @throws {RangeError} `logLevel` is unknown.
 * @throws {TypeError} `options` has an unknown key.
 */
export async function serve(
  node: AnyNode,
  options: ServeOptions = {},
): Promise<number> {
  CALL_FORMS.serve.check(arguments);
  options = optionsOrEmpty(options);
  checkNames(options, SERVE_OPTIONS, "serve");
  options = { ...options }; // they are read after the runtime has loaded
  return await serveNode(node, options, connectTo(options));
}

/**
 * Reads the command line and runs a node on stdin and stdout, as
 * {@linkcode serve} does. `--help` lists the options. Every node has
 * `--rpc-timeout`, `--reap-interval`, `--max-pending`, `--max-running`,
 * `--max-line-bytes`, `--first-msg-id` and `--log-level`. If an option is invalid,
 * the program prints one line to stderr and ends.
 *
 * While the program runs, `console.log` prints to stderr, unless `output` is a stream
 * other than stdout. That includes the set-up function and modules that `load` imports.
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
 * @param node The function that sets up the node, or workloads by name.
 * The first command-line argument selects a workload. The default is the first workload.
 * @param options The program's name, version, arguments, input and output.
 * @returns The exit code of {@linkcode serve}, or 2 for an invalid command line.
 * @throws {TypeError} `options` has an unknown key.
 */
export async function run(
  node: SetUp | Readonly<Record<string, Subcommand>>,
  options: RunOptions = {},
): Promise<number> {
  CALL_FORMS.run.check(arguments);
  options = optionsOrEmpty(options);
  checkNames(options, RUN_OPTIONS, "run");
  // The arguments are read after the runtime has loaded, so they are copied.
  const { input, lines, output, ...program } = options;
  const definition = typeof node === "function" ? node : { ...node };
  return await runProgram(
    definition,
    { ...copyData(program), output },
    connectTo({ input, lines, output }),
  );
}
