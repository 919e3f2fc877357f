/** The directory and the variables of a test's programs. Nothing of an earlier run may change this one. */
import { mkdirSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import type { Pace } from "../machine.ts";
import { STACK_VARIABLES } from "../stack_signals.ts";
import type { Command } from "./spawn.ts";

/** The folders of Deno's cache that hold downloads. */
const DENO_DOWNLOADS = ["remote", "npm"];

/** By default, these runtimes fill up to hundreds of MB with new objects before they collect any. */
const SMALL_NURSERIES = {
  JAVA_TOOL_OPTIONS: "-Xms16m -Xmn4m",
  NODE_OPTIONS: "--max-semi-space-size=1",
};

/** Fills an empty directory, and returns the surroundings that use it. */
export function environmentIn(
  directory: string,
  { interleaves, collectsEarly }: Pace,
): Pick<Command, "cwd" | "env"> {
  const cwd = join(directory, "work");
  mkdirSync(cwd);
  const env = {
    // Each further processor of Go spins and sleeps, which costs stops.
    GOMAXPROCS: interleaves ? "2" : "1",
    // A thread is stopped only at system calls, so a signal can't preempt it sooner.
    GODEBUG: "asyncpreemptoff=1",
    // The first run would differ from those that find its cache.
    PYTHONDONTWRITEBYTECODE: "1",
    DENO_NO_UPDATE_CHECK: "1",
    // The JVM would read the machine's load, and name a file after its process id.
    JAVA_TOOL_OPTIONS: "-XX:-UsePerfData -XX:-UseContainerSupport",
    // .NET would wait for a debugger, on a named pipe.
    DOTNET_EnableDiagnostics: "0",
    ...STACK_VARIABLES,
    ...process.env,
    DENO_DIR: newDenoCache(join(directory, "deno")),
    NO_COLOR: "1",
  };
  return { cwd, env: collectsEarly ? withSmallNurseries(env) : env };
}

/** Puts the options before the user's own, which therefore win. */
function withSmallNurseries(env: Command["env"]): Command["env"] {
  const options = Object.entries(SMALL_NURSERIES)
    .map(([name, option]) => [name, `${option} ${env[name] ?? ""}`.trim()]);
  return {
    DOTNET_GCgen0size: "400000",
    ...env,
    ...Object.fromEntries(options),
  };
}

/** Each start of Deno changes the databases in its cache, so a run gets one with only the downloads. */
function newDenoCache(path: string): string {
  const { DENO_DIR, XDG_CACHE_HOME } = process.env;
  const usual = DENO_DIR ??
    join(XDG_CACHE_HOME ?? join(homedir(), ".cache"), "deno");
  mkdirSync(path);
  for (const name of DENO_DOWNLOADS) {
    symlinkSync(resolve(usual, name), join(path, name));
  }
  return path;
}
