/** Kills process groups when this process ends, even if it crashes or is killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Writable } from "node:stream";

/**
 * Reads process groups from stdin, `+ PID` or `- PID` in each line. The end of
 * stdin means that this process has ended: it kills those that are left.
 */
const SCRIPT = `groups=
while read -r change group; do
  if [ "$change" = + ]; then groups="$groups $group"; continue; fi
  left=
  for one in $groups; do [ "$one" = "$group" ] || left="$left $one"; done
  groups=$left
done
for one in $groups; do kill -KILL "-$one"; done`;

/** A running copy of the script. */
interface Shell {
  stdin: Writable;
  ended: Promise<unknown>;
}

/** The shell runs only while there is a group to guard. */
let shell: Shell | undefined;
const groups = new Set<number>();

/**
 * Guards a process group: it is killed when this process ends.
 *
 * @param pid The id of its leader.
 */
export function guard(pid: number): void {
  groups.add(pid);
  shell ??= startShell();
  shell.stdin.write(`+ ${pid}\n`);
}

/**
 * Releases a process group that has ended. After the last one, it waits for the
 * shell to end, so that no process is left.
 *
 * @param pid The id of its leader.
 */
export async function release(pid: number): Promise<void> {
  groups.delete(pid);
  if (shell === undefined) return;
  const { stdin, ended } = shell;
  stdin.write(`- ${pid}\n`);
  if (groups.size > 0) return;
  stdin.end();
  shell = undefined;
  await ended;
}

/** Ignores errors, because nodes can run without a guard on a system that has no shell. */
function startShell(): Shell {
  const child = spawn("/bin/sh", ["-c", SCRIPT], {
    detached: true, // Ctrl-C must not reach it
    stdio: ["pipe", "ignore", "ignore"],
  });
  const ended = once(child, "exit").catch(() => {});
  child.stdin.on("error", () => {});
  return { stdin: child.stdin, ended };
}
