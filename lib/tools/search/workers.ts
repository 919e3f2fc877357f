/** A pool with one worker per core. */
import { usableCores } from "../process/capacity.ts";
import { WatchedWorker } from "./watched_worker.ts";

/** A use of one worker. `core` is the worker's number, from 0. */
type Job<Task, T> = (worker: WatchedWorker<Task>, core: number) => Promise<T>;

interface Slot<Task> {
  worker: WatchedWorker<Task>;
  core: number;
}

/** A pool of workers. Each worker starts when it gets its first task. */
export class Workers<Task> {
  /** The number of jobs that run at once. Further ones wait. */
  readonly size: number = usableCores();
  readonly #all: Slot<Task>[];
  readonly #idle: Slot<Task>[];
  readonly #waiting: ((slot: Slot<Task>) => void)[] = [];
  /** The functions that reject the jobs in progress. */
  readonly #rejecters = new Set<(error: Error) => void>();
  #hasEnded = false;

  /**
   * @param module The workers' path in `lib/`, without extension.
   * @param stallSeconds The time without progress after which a task is
   * stopped, in s.
   */
  constructor(module: string, stallSeconds: number) {
    this.#all = Array.from({ length: this.size }, (_, core) => (
      { worker: new WatchedWorker(module, stallSeconds), core }
    ));
    this.#idle = [...this.#all].reverse();
  }

  /** Runs a job as soon as a worker is idle. */
  use<T>(job: Job<Task, T>): Promise<T> {
    if (this.#hasEnded) return Promise.reject(new Error("interrupted"));
    return new Promise((resolve, reject) => {
      this.#rejecters.add(reject);
      this.#runInSlot(job).then(resolve, reject)
        .finally(() => this.#rejecters.delete(reject));
    });
  }

  async #runInSlot<T>(job: Job<Task, T>): Promise<T> {
    const slot = this.#idle.pop() ??
      await new Promise<Slot<Task>>((resolve) => this.#waiting.push(resolve));
    try {
      return await job(slot.worker, slot.core);
    } finally {
      const next = this.#waiting.shift();
      if (next) next(slot);
      else this.#idle.push(slot);
    }
  }

  /** Terminates the workers, and rejects the jobs in progress and all later ones. */
  end(): void {
    this.#hasEnded = true;
    for (const reject of this.#rejecters) reject(new Error("interrupted"));
    this.#waiting.length = 0;
    for (const { worker } of this.#all) worker.end();
  }
}
