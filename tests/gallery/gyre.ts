/** Runs Gyre's real commands, in a process that has stand-ins for the ways to start a program. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Outcome } from "../support/outcome.ts";

export interface Gyre extends AsyncDisposable {
  run(cwd: string, args: readonly string[]): Promise<Outcome>;
}

/** @param hasStandIns Without them, programs really run, which needs the tracer. */
export function startGyre(hasStandIns: boolean = true): Gyre {
  const pathOf = (name: string) =>
    fileURLToPath(new URL(name, import.meta.url));
  const child = spawn(Deno.execPath(), [
    ...["run", "--quiet", "-A"],
    ...hasStandIns
      ? ["--no-config", "--import-map", pathOf("import_map.json")]
      : [],
    pathOf("command_server.ts"),
  ], { stdio: ["pipe", "pipe", "inherit"] });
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
