/** Processes on Linux and macOS. Each program leads a process group of its own. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import process from "node:process";
import { orElse } from "../../util/or_else.ts";
import { guard, release } from "./guard.ts";
import type { ProcessTree, System } from "./interface.ts";
import { pidOf } from "./pid.ts";
import { withPipes } from "./pipes.ts";

/**
 * A shell script that reads all input before it starts the program. `$(…)`
 * strips trailing line breaks, so a dot is appended to the input and then
 * removed.
 */
const PIPELINE =
  'gyre_input=$(command -p cat; echo .); printf %s "${gyre_input%.}" | "$@"';

export const posix: System = {
  hasSignals: true,
  extensions: [],
  commandOf: (file, args) => ({ file, args }),
  piped: ({ file, args }) => ({
    file: "/bin/sh",
    args: ["-c", PIPELINE, "sh", file, ...args],
  }),
  spawn: (file, args, options) =>
    withPipes((stdio) =>
      spawn(file, args, { ...options, detached: true, stdio })
    ),
  treeOf,
  maxOpenFiles() {
    // The output is no number if it is "unlimited", or if there is no shell.
    const limit = parseInt(shellOutput("ulimit -n"));
    return Number.isNaN(limit) ? Infinity : limit;
  },
};

function treeOf(leader: ChildProcess): ProcessTree {
  const group = pidOf(leader);
  guard(group);
  return {
    signal(name) {
      orElse(() => process.kill(-group, name), false); // the group may be gone
    },
    programs: () => listPrograms(group),
    release: () => release(group),
  };
}

/** Lists the processes of a group. Deno needs all permissions to read `/proc`, so a shell does that. */
function listPrograms(group: number): [pid: number, path: string][] {
  // Both scripts print "GROUP PID PATH" for each process. A `stat` file has the
  // form "PID (NAME) STATE PARENT GROUP …".
  const script = process.platform === "linux"
    ? `for stat in $(grep -ls ") . [0-9]* ${group} " /proc/[0-9]*/stat); do
        pid=\${stat#/proc/}; pid=\${pid%/stat}; echo ${group} $pid "$(readlink /proc/$pid/exe)"
      done`
    : "ps -A -o pgid= -o pid= -o comm=";
  const rows = [...shellOutput(script).matchAll(/^ *(\d+) +(\d+) +(.+)$/gm)];
  return rows.flatMap(([, rowGroup, pid, path]): [number, string][] =>
    Number(rowGroup) === group && path ? [[Number(pid), path]] : []
  );
}

/** Returns the stdout of a shell script, or "" if the system has no shell. */
export function shellOutput(script: string): string {
  return spawnSync("/bin/sh", ["-c", script], { encoding: "utf8" }).stdout ??
    "";
}
