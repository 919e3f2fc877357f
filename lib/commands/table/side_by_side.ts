/** Runs jobs at the same time, as many as the machine can take. */
import { type Capacity, staysFree } from "../../tools/process/capacity.ts";

/** A piece of work that can share the machine with others. */
export interface Job {
  /** A job that mostly waits needs only "cpu-time". A job that computes needs a whole "core". */
  needs: "cpu-time" | "core";
  /** The number of processes that the job starts. */
  processes: number;
  /**
   * Does the job's work, and resolves when its processes have ended.
   *
   * @param slot A number from 0 that no other running job has.
   * @param onStarted Reports that the job's load on the machine can be measured.
   */
  run(slot: number, onStarted: () => void): Promise<void>;
}

/** The limits on the jobs that run at once. */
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
  /** The running jobs, by slot. */
  const running = new Map<number, { job: J; ended: Promise<void> }>();
  const outcomes: Promise<void>[] = [];

  function isWithinLimits({ needs, processes }: J): boolean {
    const limit = needs === "core" ? Math.min(maxJobs, cores) : maxJobs;
    let processCount = processes;
    for (const { job } of running.values()) processCount += job.processes;
    return running.size < limit && processCount <= capacity.processes;
  }

  /**
   * Waits until a job is within the limits. A job that needs CPU time also waits until the
   * machine's load is low. A job always starts once no other is running.
   */
  async function waitForRoom(job: J): Promise<void> {
    while (running.size > 0 && !signal.aborted) {
      if (!isWithinLimits(job)) {
        await Promise.race([...running.values()].map(({ ended }) => ended));
      } else if (job.needs === "core" || await staysFree(capacity)) {
        return;
      }
    }
  }

  /** Starts a job. Resolves when the next job may measure the machine's load. */
  async function start(job: J): Promise<void> {
    let slot = 0;
    while (running.has(slot)) slot++;
    const started = Promise.withResolvers<void>();
    const outcome = job.run(slot, started.resolve);
    // `outcomes` keeps any error, which is rethrown once all jobs have ended.
    const ended = outcome.catch(() => {}).then(() => void running.delete(slot));
    outcomes.push(outcome);
    running.set(slot, { job, ended });
    if (running.size > 1) {
      for (const other of running.values()) onShared(other.job);
    }
    if (job.needs === "cpu-time") await Promise.race([started.promise, ended]);
  }

  for (const job of jobs) {
    await waitForRoom(job);
    if (signal.aborted) break;
    await start(job);
  }
  // Let every job stop its processes before rethrowing the first error.
  await Promise.allSettled(outcomes);
  await Promise.all(outcomes);
}
