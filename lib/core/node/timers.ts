/** A node's periodic and delayed work. */
import type { Clock } from "../../util/clock.ts";
import { checkDuration } from "../../util/check_range.ts";
import { onAbort } from "../../util/on_abort.ts";
import { createShutdownError } from "../../util/shut_down.ts";
import type { NodeLog } from "./node_log.ts";

interface PeriodicTask {
  start(): void;
  stop(): void;
}

/**
 * The timers of a node: see {@linkcode Node.every}, {@linkcode Node.after} and
 * {@linkcode Node.sleep}.
 */
export class Timers {
  readonly #clock: Clock;
  readonly #log: NodeLog;
  readonly #periodicTasks: Set<PeriodicTask> = new Set();
  /** The functions that cancel the calls of {@linkcode Timers.after}. */
  readonly #delayCancellers: Set<() => void> = new Set();
  /** The functions that reject the promises of {@linkcode Timers.sleep}. */
  readonly #sleepRejecters: Set<(reason: unknown) => void> = new Set();
  #isStarted = false;
  #isStopped = false;

  constructor(clock: Clock, log: NodeLog) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Starts periodic work. */
  start(): void {
    this.#isStarted = true;
    for (const task of this.#periodicTasks) task.start();
  }

  /**
   * Cancels all timers, rejects pending sleeps, and prevents new timers from
   * starting.
   */
  stop(): void {
    this.#isStopped = true;
    for (const task of this.#periodicTasks) task.stop();
    for (const cancel of this.#delayCancellers) cancel();
    for (const reject of this.#sleepRejecters) {
      reject(createShutdownError("sleep"));
    }
  }

  /**
   * Calls `fn` at an interval, once `start` has been called. Returns a function
   * that stops the calls.
   */
  every(ms: number, fn: () => unknown): () => void {
    checkDuration(ms, "ms");
    if (this.#isStopped) return () => {};
    const intervalMs = Math.ceil(ms);
    let cancelTimer: (() => void) | undefined;
    const tick = () => {
      // Schedule first, so that `fn` can cancel the next tick by stopping the task.
      cancelTimer = this.#clock.setTimer(tick, intervalMs);
      this.#log.guard("periodic work", fn);
    };
    const task: PeriodicTask = {
      start: () => {
        cancelTimer ??= this.#clock.setTimer(tick, intervalMs);
      },
      stop: () => {
        cancelTimer?.();
        this.#periodicTasks.delete(task);
      },
    };
    this.#periodicTasks.add(task);
    if (this.#isStarted) task.start();
    return task.stop;
  }

  /** Calls `fn` once after a delay. Returns a function that cancels the call. */
  after(ms: number, fn: () => unknown): () => void {
    checkDuration(ms, "ms", 0);
    if (this.#isStopped) return () => {};
    const cancelTimer = this.#clock.setTimer(() => {
      this.#delayCancellers.delete(cancel);
      this.#log.guard("delayed work", fn);
    }, Math.ceil(ms));
    const cancel = () => {
      cancelTimer();
      this.#delayCancellers.delete(cancel);
    };
    this.#delayCancellers.add(cancel);
    return cancel;
  }

  /**
   * Resolves after a delay. Rejects if the signal is aborted or the timers are
   * stopped.
   *
   * @param ms The delay in ms.
   * @param signal Ends the wait early.
   * @param after The node's `after`, which a subclass may override.
   */
  async sleep(
    ms: number,
    signal: AbortSignal | undefined,
    after: Timers["after"],
  ): Promise<void> {
    checkDuration(ms, "ms", 0);
    signal?.throwIfAborted();
    if (this.#isStopped) throw createShutdownError("sleep");
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const cancel = after(ms, () => {
      resolve();
      // The promise tells an override of `after` that the sleeper resumes asynchronously.
      return promise;
    });
    const stopListening = onAbort(signal, () => reject(signal?.reason));
    this.#sleepRejecters.add(reject);
    try {
      await promise;
    } finally {
      cancel();
      stopListening();
      this.#sleepRejecters.delete(reject);
    }
  }
}
