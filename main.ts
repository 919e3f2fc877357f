/**
 * The program `gyre`: it feeds stdin through `TextLineStream` to a node. The node's
 * core is in `lib/node/node.ts`, its reaper in `lib/rpc/reaper.ts`, and its default
 * handlers, such as `pending_count`, in `lib/workloads/callbacks.ts`.
 */
import config from "./deno.json" with { type: "json" };
import { denoHost } from "./lib/commands/deno_host.ts";
import { runCommandIn, runNode } from "./lib/commands/dispatcher.ts";

const host = denoHost(import.meta, config.version);

// Commands such as `gyre test` are tools around the node.
const commandCode = await runCommandIn(Deno.args, host);
if (commandCode !== undefined) Deno.exit(commandCode);

// Where JSR is out of reach, Gyre's own class takes the place of this one.
const { TextLineStream } = await import("@std/streams/text-line-stream")
  .catch(() => import("./lib/stdio/text_line_stream.ts"));

const code = await runNode(Deno.args, host, {
  input: Deno.stdin,
  lines: new TextLineStream(),
  output: Deno.stdout,
});
Deno.exit(code);
