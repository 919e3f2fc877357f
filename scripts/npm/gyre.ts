#!/usr/bin/env node
/** The program `gyre` on Node.js: the command of the package `@gyre/cli`. */
import process from "node:process";
import config from "../../deno.json" with { type: "json" };
import {
  type Host,
  runCommandIn,
  runNode,
} from "../../lib/commands/dispatcher.ts";

const host: Host = {
  version: config.version,
  main: import.meta.url,
  // In Deno, reading a variable could ask for a permission.
  hasVariable: (name) => !("Deno" in globalThis) && name in process.env,
  self() {
    const [file, script] = [process.execPath, process.argv[1]!];
    if (!("Deno" in globalThis)) {
      return { typed: ["npx", "gyre"], file, args: [script] };
    }
    const args = ["run", "-A", script];
    return { typed: ["deno", ...args], file, args };
  },
};
const args = process.argv.slice(2);
process.exit(await runCommandIn(args, host) ?? await runNode(args, host));
