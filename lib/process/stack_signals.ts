/** The signals that make runtimes print the stacks of their threads. */
import { Buffer } from "node:buffer";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";

export type StackSignal = "SIGQUIT" | "SIGABRT";

/** Makes Python print its stacks on SIGABRT. */
export const STACK_VARIABLES = { PYTHONFAULTHANDLER: "1" } as const;
/** The time that a runtime gets for printing, in ms. Go and Python end afterwards, and Java doesn't. */
export const DUMP_MS = 2000;

/** Go marks its programs with this, for each system. */
const GO_MARK = Buffer.concat([Buffer.of(0xff), Buffer.from(" Go buildinf:")]);

/** Whether the bytes of an executable are those of a Go program. */
export function isGoProgram(bytes: Buffer): boolean {
  return bytes.includes(GO_MARK);
}

/**
 * Returns the signal for the program of a process. Other programs get none, as it would only end them.
 *
 * @param isGo Called if the path doesn't tell.
 */
export function stackSignalOf(
  path: string,
  isGo: () => boolean,
): StackSignal | undefined {
  if (/\/(python|pypy)[\d.]*t?$/i.test(path)) return "SIGABRT";
  return path.endsWith("/java") || isGo() ? "SIGQUIT" : undefined;
}

/** Sends the signal to each real process of a group that has one. Returns whether there was any. */
export function askGroupForStacks(group: number): boolean {
  return programsOf(group).filter(([pid, path]) => {
    try {
      const signal = stackSignalOf(path, () => isGoProgram(readFileSync(path)));
      return signal !== undefined && process.kill(pid, signal);
    } catch {
      return false; // it has ended
    }
  }).length > 0;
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
