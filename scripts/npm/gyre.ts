#!/usr/bin/env node
/** The npm package's command `gyre`: the command line of `main.ts`, on Node.js. */
import process from "node:process";
import config from "../../deno.json" with { type: "json" };
import { run } from "../../lib/stdio/mod.ts";
import { COMMANDS, SUBCOMMANDS } from "../../lib/commands/nodes.ts";

if (process.argv[2] === "test") {
  const { test } = await import("../../lib/commands/test.ts");
  process.exit(await test(process.argv.slice(3)));
}

const [command, ...args] = process.argv.slice(2);
if (command === "up" || command === "ask") {
  const { ask, up } = await import("../../lib/commands/up.ts");
  const self = { file: process.execPath, args: [process.argv[1]!] };
  process.exit(command === "ask" ? await ask(args) : await up(args, self));
}

const code: number = await run(SUBCOMMANDS, {
  name: "gyre",
  does: "Maelstrom nodes whose RPC callbacks never leak",
  version: config.version,
  commands: COMMANDS,
});
process.exit(code);
