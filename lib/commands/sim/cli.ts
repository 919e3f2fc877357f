/**
 * `gyre sim` as a program of its own, for the task `sim` of a project.
 *
 * @module
 */
import process from "node:process";
import { sim } from "../sim.ts";

const program = "Deno" in globalThis ? "deno task sim" : "npx gyre sim";
process.exit(await sim(process.argv.slice(2), program));
