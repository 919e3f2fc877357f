/** Runs a check in an ordinary shell. The first argument is `deno` for this Deno, or `npx` for the README's. */
import process from "node:process";
import { isFull, seed } from "../support/form.ts";
import { NPX_DENO, typeCommand } from "../support/ordinary_shell.ts";

const [program, ...args] = Deno.args;
const deno = program === "npx" ? NPX_DENO : [Deno.execPath()];
const jobs = Deno.env.get("DENO_JOBS");
const { code } = await typeCommand([...deno, ...args], {
  env: {
    ...isFull && { GYRE_FORM: "full" },
    ...jobs && { DENO_JOBS: jobs },
    ...Deno.env.has("GYRE_SEED") && { GYRE_SEED: String(seed) },
  },
  print: (text) => process.stdout.write(text.replaceAll("\r\n", "\n")),
});
Deno.exitCode = code;
