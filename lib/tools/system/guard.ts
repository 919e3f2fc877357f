/** Kills process groups when this process ends, even if it crashes or is killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Writable } from "node:stream";

/**
 * A shell script that reads lines from stdin: `+ PID` adds a process group, and
 * `- PID` removes one. Its stdin closes when this process ends, and the script
 * then kills the remaining groups.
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
 * Makes sure that a process group is killed when this process ends. The group
 * is unguarded from its start until this returns, usually a few ms later.
 *
 * @param pid The id of the group's leader.
 */
export function guard(pid: number): void {
  groups.add(pid);
  shell ??= startShell();
  shell.stdin.write(`+ ${pid}\n`);
}

/**
 * Stops guarding a process group that has ended. After the last group, this
 * waits for the shell to exit, so that no process is left behind.
 *
 * @param pid The id of the group's leader.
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

/**
 * Starts the script. Errors are ignored, because nodes can run unguarded on a
 * system that has no shell.
 */
function startShell(): Shell {
  const child = spawn("/bin/sh", ["-c", SCRIPT], {
    detached: true, // Ctrl-C must not reach the shell
    stdio: ["pipe", "ignore", "ignore"],
  });
  const ended = once(child, "exit").catch(() => {});
  child.stdin.on("error", () => {});
  return { stdin: child.stdin, ended };
}
