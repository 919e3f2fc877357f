/** Runs jobs at the same time, as many as the machine can take. */
import { type Capacity, staysFree } from "../../../tools/process/capacity.ts";
import { deferred } from "../../../util/deferred.ts";

export interface Job {
  needs: "cpu-time" | "core";
  processes: number;
  /**
   * @param slot A number from 0 that no other running job has.
   * @param started Reports that the job's load on the machine can be measured.
   */
  run(slot: number, started: () => void): Promise<void>;
}

export interface Room {
  capacity: Capacity;
  cores: number;
  /** The largest number of jobs at once. */
  maxJobs: number;
  /** Once this signal aborts, no more jobs start. */
  signal: AbortSignal;
}

/** Starts the jobs in order, and resolves when all have ended. `onShared` gets each job that runs beside another. */
export async function sideBySide<J extends Job>(
  jobs: readonly J[],
  { capacity, cores, maxJobs, signal }: Room,
  onShared: (job: J) => void,
): Promise<void> {
  const running = new Map<number, { job: J; ended: Promise<void> }>();
  const all: Promise<void>[] = [];
  const others = () => [...running.values()];
  const hasPlace = ({ needs, processes }: J) =>
    running.size < Math.min(maxJobs, needs === "core" ? cores : Infinity) &&
    others().reduce((sum, { job }) => sum + job.processes, processes) <=
      capacity.processes;
  for (const job of jobs) {
    while (running.size > 0 && !signal.aborted) {
      if (!hasPlace(job)) await Promise.race(others().map((one) => one.ended));
      else if (job.needs === "core" || await staysFree(capacity)) break;
    }
    if (signal.aborted) break;
    let slot = 0;
    while (running.has(slot)) slot++;
    const started = deferred<void>();
    const run = job.run(slot, started.resolve);
    const ended = run.catch(() => {}).then(() => void running.delete(slot));
    all.push(run);
    running.set(slot, { job, ended });
    if (running.size > 1) others().forEach(({ job }) => onShared(job));
    if (job.needs === "cpu-time") await Promise.race([started.promise, ended]);
  }
  // Let every job stop its processes before rethrowing the first error.
  await Promise.allSettled(all);
  await Promise.all(all);
}
