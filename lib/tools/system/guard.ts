/** Kills process groups when this process ends, even if it crashes or is killed. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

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

/** The shell that runs the script, while there is anything to guard. */
let shell: ChildProcess | undefined;
let shellEnded: Promise<unknown> | undefined;
const groups = new Set<number>();

/**
 * Guards a process group: it is killed when this process ends.
 *
 * @param pid The id of its leader.
 */
export function guard(pid: number): void {
  groups.add(pid);
  if (shell === undefined) {
    shell = spawn("/bin/sh", ["-c", SCRIPT], {
      detached: true, // Ctrl-C must not reach it
      stdio: ["pipe", "ignore", "ignore"],
    });
    shellEnded = once(shell, "exit").catch(() => {}); // there is no shell
    shell.stdin!.on("error", () => {});
  }
  shell.stdin!.write(`+ ${pid}\n`);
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
  shell.stdin!.write(`- ${pid}\n`);
  if (groups.size > 0) return;
  shell.stdin!.end();
  shell = undefined;
  await shellEnded;
}
