/** Runs Gyre's commands one after the other, so that it is loaded only once. Requests and outcomes are lines of JSON. */
import process from "node:process";
import { createInterface } from "node:readline";
import { forgetProbes } from "../support/forget_probes.ts";
import { runMain } from "../support/run_script.ts";

const home = Deno.cwd();
// `gyre show` bypasses the console, which is all that `runMain` captures.
process.stdout.write = (text: string, done?: unknown) => {
  console.log("%s", text.replace(/\n$/, ""));
  if (typeof done === "function") done();
  return true;
};
for await (const line of createInterface(process.stdin)) {
  const { cwd, args: [name, ...args] } = JSON.parse(line);
  const path = name === "render"
    ? "./render.ts"
    : `../../lib/commands/${name}/main.ts`;
  const { main } = await import(path);
  forgetProbes();
  process.chdir(cwd);
  const outcome = await runMain(main, ...args)
    .catch(({ stack }) => ({ code: -1, stdout: "", stderr: stack }));
  process.chdir(home);
  console.log(JSON.stringify(outcome));
}
Deno.exit();
