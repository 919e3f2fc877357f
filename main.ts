/** The program `gyre`: runs the node of a workload on stdin and stdout. */
import config from "./deno.json" with { type: "json" };
import { run } from "./lib/stdio/mod.ts";
import { COMMANDS, SUBCOMMANDS } from "./lib/commands/nodes.ts";

if (Deno.args[0] === "test") {
  const { test } = await import("./lib/commands/test.ts");
  Deno.exit(await test(Deno.args.slice(1)));
}

if (Deno.args[0] === "up" || Deno.args[0] === "ask") {
  // Not a literal: Deno would download the NATS client for every node.
  const module = ["./lib/commands", "up.ts"].join("/");
  const { ask, up }: typeof import("./lib/commands/up.ts") = await import(
    module
  );
  const [command, ...args] = Deno.args;
  const self = {
    file: Deno.execPath(),
    args: Deno.build.standalone ? [] : ["run", "-A", import.meta.filename!],
  };
  Deno.exit(command === "ask" ? await ask(args) : await up(args, self));
}

// Imported here, so that `gyre test` works in a checkout without `deno task setup`.
const { TextLineStream } = await import("@std/streams/text-line-stream");

// A node needs no permissions, except for the files of --journal.
const hasJournal = Deno.args.some((arg) => arg.split("=")[0] === "--journal");
for (const name of ["run", "env", "read", "write", "net", "sys"] as const) {
  if (hasJournal && (name === "read" || name === "write")) continue;
  Deno.permissions.revokeSync({ name });
}

const code = await run(SUBCOMMANDS, {
  name: "gyre",
  does: "Maelstrom nodes whose RPC callbacks never leak",
  version: config.version,
  commands: COMMANDS,
  args: Deno.args,
  input: Deno.stdin,
  lines: new TextLineStream(),
  output: Deno.stdout,
});
Deno.exit(code);
