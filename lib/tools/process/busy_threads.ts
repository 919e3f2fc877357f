/** Notices a real process that keeps a core busy. It needs the `/proc` of Linux. */
import { shellOutput } from "../system/posix.ts";

/** A process is watched for this long, in ms. */
const WATCH_MS = 400;
/** It is busy if it uses this much CPU time meanwhile, in ms. A loop may share its core. */
const BUSY_MS = 100;
/** The unit of CPU time in `/proc`, in ms. */
const CPU_UNIT_MS = 10;

/** Returns the ids of a process's threads, the busiest first; none if the process is not busy. */
export async function threadsIfBusy(pid: number): Promise<number[]> {
  const before = cpuTimesOf(pid);
  if (!isBusy([...before])) return [];
  await new Promise((resolve) => setTimeout(resolve, WATCH_MS));
  const used = [...cpuTimesOf(pid)]
    .map(([id, ms]) => [id, ms - (before.get(id) ?? 0)] as const)
    .sort(([, a], [, b]) => b - a);
  return isBusy(used) ? used.map(([id]) => id) : [];
}

function isBusy(times: (readonly [id: number, ms: number])[]): boolean {
  return times.reduce((sum, [, ms]) => sum + ms, 0) >= BUSY_MS;
}

function cpuTimesOf(pid: number): Map<number, number> {
  const stats = shellOutput(`cat /proc/${pid}/task/*/stat`)
    .matchAll(/^(\d+) .*\)(?: \S+){11} (\d+) (\d+)/gm);
  return new Map([...stats].map((
    [, id, user, system],
  ) => [Number(id), (Number(user) + Number(system)) * CPU_UNIT_MS]));
}
