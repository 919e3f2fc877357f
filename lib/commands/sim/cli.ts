/**
 * `gyre sim` as a program of its own, for the task `sim` of a project.
 *
 * @module
 */
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { guardConsole } from "../../tools/report/terminal/safe_console.ts";
import { sim } from "./main.ts";
import { reportUncaught } from "../../tools/report/terminal/unexpected_error.ts";

const hasTask = existsSync("deno.json") &&
  /"sim":/.test(readFileSync("deno.json", "utf8"));
const typed = !("Deno" in globalThis) ? ["npx", "gyre", "sim"] : [
  "deno",
  ...hasTask ? ["task", "sim"] : ["run", "-A", "@gyre/node/sim/cli"],
];
guardConsole();
reportUncaught("gyre sim");
process.exit(await sim(process.argv.slice(2), typed));
