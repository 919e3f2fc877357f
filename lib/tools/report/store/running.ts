/**
 * Tells whether a run without results is still going on. Until its results are
 * stored, a run's directory has a file that names the process of Gyre. A
 * process that is killed leaves the file behind.
 */
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { errorCode } from "../../../util/describe_error.ts";
import { orElse } from "../../../util/or_else.ts";

/** The name of that file. */
export const RUNNING_FILE = "running.json";
/**
 * The positions of a process's state and start time in `/proc/PID/stat`, among
 * the fields after its name.
 */
const STAT_FIELDS = { state: 0, start: 19 };
/** The state of a process that has ended, but whose parent has not waited for it. */
const ZOMBIE = "Z";

/** The state of a run that has no results yet. */
export type Unfinished = "running" | "stopped";

interface Owner {
  pid: number;
  /** Tells the process apart from a later one with the same id. It needs access to Linux's `/proc`. */
  start?: string | undefined;
}

/** Records that this process is working on the run in a directory. */
export function markRunning(directory: string): void {
  const owner: Owner = { pid: process.pid, start: readStart(process.pid) };
  writeFileSync(join(directory, RUNNING_FILE), JSON.stringify(owner));
}

/** Records that a run's results are stored. */
export function markFinished(directory: string): void {
  rmSync(join(directory, RUNNING_FILE), { force: true });
}

/** Returns the state of a run, or `undefined` if it has finished or has no such record. */
export function readUnfinished(directory: string): Unfinished | undefined {
  const path = join(directory, RUNNING_FILE);
  return orElse(() => {
    const owner: Owner = JSON.parse(readFileSync(path, "utf8"));
    return isAlive(owner, statSync(path).mtimeMs) ? "running" : "stopped";
  }, undefined);
}

/** Whether a process that was running at `markedMs` still is. */
function isAlive({ pid, start }: Owner, markedMs: number): boolean {
  const currentStart = start === undefined ? undefined : readStart(pid);
  if (currentStart !== undefined) return currentStart === start;
  // After a restart of the system, the id may belong to a service that never ends.
  const bootMs = Date.now() - 1000 * orElse(uptime, Infinity);
  return markedMs > bootMs && exists(pid);
}

function exists(pid: number): boolean {
  try {
    // The signal 0 only checks that the process exists.
    return process.kill(pid, 0);
  } catch (error) {
    // The process belongs to another user.
    return errorCode(error) === "EPERM";
  }
}

/**
 * Returns the id of the system's boot and the start time of a process. For a
 * process that has ended, it returns `ZOMBIE` or `undefined`.
 */
function readStart(pid: number): string | undefined {
  return orElse(() => {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The name is in parentheses, and may contain any character.
    const fields = stat.slice(stat.lastIndexOf(")") + 1).trim().split(" ");
    if (fields[STAT_FIELDS.state] === ZOMBIE) return ZOMBIE;
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8");
    return `${boot.trim()} ${fields[STAT_FIELDS.start]}`;
  }, undefined);
}
