/** Runs `gyre`: one of its commands, or the node of a workload. */
import { run, type RunOptions } from "../stdio/mod.ts";
import { type Command, COMMANDS, type Self } from "./commands.ts";
import { SUBCOMMANDS } from "./nodes.ts";

/** The differences between the binary, the npm package and a checkout. */
export interface Host {
  version: string;
  /** The URL of the main module. `lib/` is beside it, with the same file extension. */
  main: string;
  /** Describes the running program. A node never calls it. */
  self(): Omit<Self, "version">;
  /** Prepares the process for a node, and returns its streams. */
  beforeNode?(): Promise<Pick<RunOptions, "input" | "lines" | "output">>;
}

/** Runs a command line, and returns the exit code. */
export async function dispatch(
  args: readonly string[],
  host: Host,
): Promise<number> {
  const [name = "", ...rest] = args[0] === "help"
    ? [...args.slice(1, 2), "--help"]
    : args;
  if (Object.hasOwn(COMMANDS, name)) {
    // Not a literal: Deno would read every command, and download its packages, for each node.
    const file = `lib/commands/${name}${host.main.slice(-".ts".length)}`;
    const module: { main: Command } = await import(
      new URL(file, host.main).href
    );
    return await module.main(rest, { ...host.self(), version: host.version });
  }
  return await run(SUBCOMMANDS, {
    name: "gyre",
    does: "Maelstrom nodes whose RPC callbacks never leak",
    version: host.version,
    commands: COMMANDS,
    args,
    ...await host.beforeNode?.(),
  });
}
