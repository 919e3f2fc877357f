/**
 * `gyre sim` as a program of its own, for the task `sim` of a project.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { guardConsole } from "../../tools/report/terminal/safe_console.ts";
import { reportUncaught } from "../../tools/report/terminal/unexpected_error.ts";
import { sim } from "./main.ts";

/** Returns the words with which the user has probably started this program. */
function guessCommand(): string[] {
  if (!("Deno" in globalThis)) return ["npx", "gyre", "sim"];
  const hasTask = existsSync("deno.json") &&
    readFileSync("deno.json", "utf8").includes('"sim":');
  if (hasTask) return ["deno", "task", "sim"];
  return ["deno", "run", "-A", "@gyre/node/sim/cli"];
}

guardConsole();
reportUncaught("gyre sim");
process.exit(await sim(process.argv.slice(2), guessCommand()));
