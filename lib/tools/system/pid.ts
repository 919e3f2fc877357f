/** The id of a child process. */
import type { ChildProcess } from "node:child_process";

/**
 * Returns the id of a process that must have started.
 *
 * @throws {Error} The child has failed to start.
 */
export function pidOf({ pid }: ChildProcess): number {
  if (pid === undefined) throw new Error("the process has not started");
  return pid;
}
