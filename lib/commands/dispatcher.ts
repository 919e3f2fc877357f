/** Runs `gyre`: one of its commands, or the node of a workload. */
import { runProgram } from "../core/stdio/run.ts";
import { type Connect, connectTo } from "../core/stdio/serve.ts";
import { WATCH_VARIABLE } from "../util/call_line.ts";
import { type Command, COMMANDS, type Self } from "./commands.ts";
import { SUBCOMMANDS, WATCHED_SUBCOMMANDS } from "./nodes.ts";

/** Empty in a checkout. `scripts/commit.ts` fills it in for the binary. */
const BUILD_COMMIT: string = "";

/** The differences between the binary, the npm package and a checkout. */
export interface Host {
  version: string;
  /** The URL of the main module. `lib/` is beside it, with the same file extension. */
  main: string;
  /**
   * Describes the running program. It is called only for commands, not for
   * nodes.
   */
  self(): Omit<Self, "version">;
  /** Whether an environment variable is set. It must not ask for a permission. */
  hasVariable?(name: string): boolean;
  /** Returns an exit code if a command can't run, after printing why. */
  beforeCommand?(name: string): number | undefined;
  /** Prepares the process for a node. Returns an exit code if the node can't run. */
  beforeNode?(args: readonly string[]): Promise<number | undefined>;
}

/** Runs the command that a command line names, and returns its exit code; `undefined` if it names none. */
export async function runCommandIn(
  args: readonly string[],
  host: Host,
): Promise<number | undefined> {
  // "gyre help test" means "gyre test --help".
  const [name = "", ...rest] = args[0] === "help"
    ? [...args.slice(1, 2), "--help"]
    : args;
  if (!Object.hasOwn(COMMANDS, name)) return undefined;
  const refusal = host.beforeCommand?.(name);
  if (refusal !== undefined) return refusal;
  // The path is computed on purpose. With literal imports, Deno would read
  // every command and download its packages whenever a node starts.
  const extension = host.main.slice(host.main.lastIndexOf("."));
  const load = (path: string) =>
    import(new URL(`lib/${path}${extension}`, host.main).href);
  const terminal: { guardConsole(): void } = await load(
    "tools/report/terminal/safe_console",
  );
  terminal.guardConsole();
  const errors: { reportUncaught(command: string): void } = await load(
    "tools/report/terminal/unexpected_error",
  );
  errors.reportUncaught(`gyre ${name}`);
  // This comes last, so that a package that fails to load is reported, too.
  const module: { main: Command } = await load(`commands/${name}/main`);
  return await module.main(rest, { ...host.self(), version: host.version });
}

/** Runs the node that a command line names until its input ends, and returns the exit code. */
export async function runNode(
  args: readonly string[],
  host: Host,
  connect: Connect = connectTo({}),
): Promise<number> {
  const isWatched = host.hasVariable?.(WATCH_VARIABLE);
  const refusal = await host.beforeNode?.(args);
  if (refusal !== undefined) return refusal;
  return await runProgram(isWatched ? WATCHED_SUBCOMMANDS : SUBCOMMANDS, {
    name: "gyre",
    does: "Maelstrom nodes whose RPC callbacks never leak",
    version: BUILD_COMMIT ? `${host.version} (${BUILD_COMMIT})` : host.version,
    examples: {
      "run the node, which reaps expired callbacks": "< input.jsonl",
      "test your own solutions in this folder": "test",
      "test one program with challenge 3c": "test 3c --bin node.py",
    },
    commands: COMMANDS,
    args,
  }, connect);
}
