/** Runs Gyre's real commands, in a process that has stand-ins for the ways to start a program. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Outcome } from "../support/outcome.ts";

export interface Gyre extends AsyncDisposable {
  run(cwd: string, args: readonly string[]): Promise<Outcome>;
}

/**
 * @param hasStandIns Without them, programs really run, which needs the tracer.
 * @param env Variables to add to the environment.
 */
export function startGyre(
  hasStandIns: boolean = true,
  env: Record<string, string> = {},
): Gyre {
  const pathOf = (name: string) =>
    fileURLToPath(new URL(name, import.meta.url));
  const child = spawn(Deno.execPath(), [
    ...["run", "--quiet", "-A"],
    ...hasStandIns
      ? ["--no-config", "--import-map", pathOf("import_map.json")]
      : [],
    pathOf("command_server.ts"),
  ], { stdio: ["pipe", "pipe", "inherit"], env: { ...process.env, ...env } });
  const closed = once(child, "close");
  const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async run(cwd, args) {
      child.stdin.write(`${JSON.stringify({ cwd, args })}\n`);
      const { done, value } = await answers.next();
      if (done) throw new Error(`gyre ${args.join(" ")} ended its process`);
      return JSON.parse(value);
    },
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      await closed;
    },
  };
}

/** Starts one Gyre for all tests of a file, because loading it takes as long as a short run. Its programs really run. */
export function shareGyre(env: Record<string, string> = {}): Gyre {
  const gyre = startGyre(false, env);
  Deno.test.afterAll(async () => await gyre[Symbol.asyncDispose]());
  return gyre;
}
