/** Runs `deno task sim` in a temporary folder. */
import { sim as main } from "../../../lib/commands/sim/main.ts";
import { outcome } from "../../support/outcome.ts";
import { runMainIn, runScriptIn } from "../../support/run_script.ts";
import { temporaryFolder } from "../../support/permissions.ts";

export const script = new URL(
  "../../../lib/commands/sim/cli.ts",
  import.meta.url,
);

export const directory = temporaryFolder();
const emptyDirectory = temporaryFolder();

export const sim = (...args: string[]) =>
  runScriptIn(directory, script, ...args);

/** Calls the script's function. That saves an `import()`, but leaves uncaught errors unhandled. */
export const simWithoutScript = (...args: string[]) =>
  runMainIn(directory, (args) => main(args, ["deno", "task", "sim"]), ...args);

/** Runs the task in a process. Its folder has none of the tests' modules, which could pass for programs. */
export const simProcess = (...args: string[]) =>
  outcome([Deno.execPath(), "run", "-A", script.href, ...args], {
    cwd: emptyDirectory,
  });

export const lib = new URL("../../../lib/", import.meta.url).href;

export const ECHO = ["--seed", "1", "--workload", "echo", "--faults", "none"];

/** Writes a module. Each needs its own name, because `runScript` loads modules once. */
export function write(name: string, text: string): string {
  const file = `${directory}/${name}.ts`;
  Deno.writeTextFileSync(file, text, { createNew: true });
  return file;
}

/** Simulates a module's node with 10 echo requests. */
export const simFile = (name: string, text: string, ...options: string[]) =>
  sim("--node", write(name, text), ...ECHO, "--ops", "10", ...options);
