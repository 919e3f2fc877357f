/** The program `gyre`: it feeds stdin through `TextLineStream` to a node. */
import { TextLineStream } from "@std/streams/text-line-stream";
import config from "./deno.json" with { type: "json" };
import { denoHost } from "./lib/commands/deno_host.ts";
import { runCommandIn, runNode } from "./lib/commands/dispatcher.ts";
import { pipe } from "./lib/core/stdio/pipe.ts";

const host = denoHost(import.meta, config.version);

// Commands such as `gyre test` are tools around the node.
const commandCode = await runCommandIn(Deno.args, host);
if (commandCode !== undefined) Deno.exit(commandCode);

// `runNode` reads the options, and creates a `Node` with a workload's handlers.
// By default, they are those of `lib/protocols/solutions/callbacks.ts`.
const code = await runNode(
  Deno.args,
  host,
  (node, settings) =>
    pipe(Deno.stdin, new TextLineStream(), node, Deno.stdout, settings),
);
Deno.exit(code);
