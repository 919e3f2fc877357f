/**
 * Notices a real process that keeps a core busy. It needs the `/proc` of Linux.
 */
import { shellOutput } from "../system/posix.ts";

/** The time for which a process is watched, in ms. */
const WATCH_MS = 400;
/**
 * A process is busy if it uses this much CPU time while it is watched, in ms.
 * This is well below `WATCH_MS`, because a loop may share its core.
 */
const BUSY_MS = 100;
/** The unit of CPU time in `/proc`, in ms. */
const CPU_UNIT_MS = 10;
/**
 * A line of `/proc/PID/task/TID/stat`, such as "7 (main) R 1 …". The groups are
 * the id, the user time and the system time.
 */
const STAT_LINE = /^(\d+) .*\)(?: \S+){11} (\d+) (\d+)/gm;

/** The CPU time of each thread in ms, by its id. */
type CpuTimes = ReadonlyMap<number, number>;

/**
 * Watches a process for a moment, and returns the ids of its threads, the
 * busiest first; none if the process is not busy.
 */
export async function threadsIfBusy(pid: number): Promise<number[]> {
  const before = readCpuTimes(pid);
  if (!isBusy(before)) return []; // too little CPU time since its start
  await new Promise((resolve) => setTimeout(resolve, WATCH_MS));
  return rankIfBusy(before, readCpuTimes(pid));
}

/**
 * Compares two readings. Returns the threads, the busiest first; none if they
 * were not busy in between.
 */
export function rankIfBusy(before: CpuTimes, after: CpuTimes): number[] {
  const used = new Map<number, number>();
  // A thread that is missing in the first reading has started since then.
  for (const [id, ms] of after) used.set(id, ms - (before.get(id) ?? 0));
  if (!isBusy(used)) return [];
  return [...used].sort(([, a], [, b]) => b - a).map(([id]) => id);
}

/** Reads the CPU times from the concatenated `stat` files of some threads. */
export function parseCpuTimes(stats: string): CpuTimes {
  const times = new Map<number, number>();
  for (const [, id, user, system] of stats.matchAll(STAT_LINE)) {
    times.set(Number(id), (Number(user) + Number(system)) * CPU_UNIT_MS);
  }
  return times;
}

function isBusy(times: CpuTimes): boolean {
  return [...times.values()].reduce((sum, ms) => sum + ms, 0) >= BUSY_MS;
}

function readCpuTimes(pid: number): CpuTimes {
  return parseCpuTimes(shellOutput(`cat /proc/${pid}/task/*/stat`));
}
