/** Finds the runtimes of real processes, and asks them for their stacks or for a probe's report. */
import { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { isPosix } from "./guard.ts";
import type { Coverage } from "../runtimes/runtime.ts";
import {
  detectsRaces,
  programFile,
  runtimeOf,
  RUNTIMES,
} from "../runtimes/runtimes.ts";

/** The time that a runtime gets for printing, in ms. Some end afterwards, and others don't. */
export const DUMP_MS = 2000;

/** Sends each process of a group a signal of its runtime. Others get none, as it would only end them. Returns whether there was any. */
export function signalRuntimes(
  group: number,
  purpose: "stacks" | "probe",
): boolean {
  return programsOf(group).filter(([pid, path]) => {
    try {
      const file = programFile(path, () => readFileSync(path));
      const signal = runtimeOf(file)?.[purpose]?.signal;
      return signal !== undefined && process.kill(pid, signal);
    } catch {
      return false; // it has ended
    }
  }).length > 0;
}

/** Describes the program of a group, whose leader runs `path`. Wrappers and shells come last among the runtimes. */
export function coverageOf(group: number, path: string): Coverage {
  const paths = isPosix ? programsOf(group).map(([, path]) => path) : [path];
  const files = paths.map((path) =>
    programFile(path, () => existsSync(path) ? readFileSync(path) : Buffer.of())
  );
  const runtime = RUNTIMES.find((one) => files.some(one.recognizes));
  return {
    runtime: runtime?.name,
    machine: "real",
    detectsRaces: runtime?.races !== undefined && files.some(detectsRaces),
    hasThreads: true,
    locks: "none-found",
  };
}

/** Lists the processes of a group. Deno needs all permissions to read `/proc`, so a shell does that. */
function programsOf(group: number): [pid: number, path: string][] {
  const list = process.platform === "linux"
    ? `for stat in $(grep -ls ") . [0-9]* $0 " /proc/[0-9]*/stat); do
        pid=\${stat#/proc/}; pid=\${pid%/stat}; echo $0 $pid "$(readlink /proc/$pid/exe)"
      done`
    : "ps -A -o pgid= -o pid= -o comm=";
  const { stdout } = spawnSync("/bin/sh", ["-c", list, String(group)], {
    encoding: "utf8",
  });
  return [...(stdout ?? "").matchAll(/^ *(\d+) +(\d+) +(.+)$/gm)]
    .filter(([, its]) => Number(its) === group)
    .map(([, , pid, path]) => [Number(pid), path!]);
}
