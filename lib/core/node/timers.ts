/** A node's periodic and delayed work. */
import type { Clock } from "../../util/clock.ts";
import { checkDuration } from "../../util/check_range.ts";
import { deferred } from "../../util/deferred.ts";
import { onAbort } from "../../util/on_abort.ts";
import { createShutdownError } from "../../util/shut_down.ts";
import type { NodeLog } from "./node_log.ts";

/** The timers of a node: see {@linkcode Node.every}, {@linkcode Node.after} and {@linkcode Node.sleep}. */
export class Timers {
  readonly #clock: Clock;
  readonly #log: NodeLog;
  readonly #periodic: Set<{ start(): void; stop(): void }> = new Set();
  /** The functions that cancel the calls of {@linkcode Timers.after}. */
  readonly #delayed: Set<() => void> = new Set();
  /** The functions that reject the promises of {@linkcode Timers.sleep}. */
  readonly #sleeping: Set<(reason: unknown) => void> = new Set();
  #isStarted = false;
  #isStopped = false;

  constructor(clock: Clock, log: NodeLog) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Starts periodic work. */
  start(): void {
    this.#isStarted = true;
    for (const work of this.#periodic) work.start();
  }

  /** Ends all timers, permanently. Sleeps are rejected. */
  stop(): void {
    this.#isStopped = true;
    for (const work of this.#periodic) work.stop();
    for (const cancel of this.#delayed) cancel();
    for (const reject of this.#sleeping) reject(createShutdownError("sleep"));
  }

  /** See {@linkcode Node.every}. */
  every(ms: number, fn: () => unknown): () => void {
    checkDuration(ms, "ms");
    let cancel: (() => void) | undefined;
    const tick = () => {
      cancel = this.#clock.setTimer(tick, Math.ceil(ms));
      this.#log.guard("periodic work", fn);
    };
    const work = {
      start: () => {
        cancel ??= this.#clock.setTimer(tick, Math.ceil(ms));
      },
      stop: () => {
        cancel?.();
        this.#periodic.delete(work);
      },
    };
    if (this.#isStopped) return work.stop;
    this.#periodic.add(work);
    if (this.#isStarted) work.start();
    return work.stop;
  }

  /** See {@linkcode Node.after}. */
  after(ms: number, fn: () => unknown): () => void {
    checkDuration(ms, "ms", 0);
    if (this.#isStopped) return () => {};
    const cancelTimer = this.#clock.setTimer(() => {
      this.#delayed.delete(cancel);
      this.#log.guard("delayed work", fn);
    }, Math.ceil(ms));
    const cancel = () => {
      cancelTimer();
      this.#delayed.delete(cancel);
    };
    this.#delayed.add(cancel);
    return cancel;
  }

  /**
   * See {@linkcode Node.sleep}.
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
    const { promise, resolve, reject } = deferred<void>();
    const cancel = after(ms, () => {
      resolve();
      // The promise tells an override of `after` that the sleeper resumes asynchronously.
      return promise;
    });
    const stopListening = onAbort(signal, () => reject(signal?.reason));
    this.#sleeping.add(reject);
    try {
      await promise;
    } finally {
      cancel();
      stopListening();
      this.#sleeping.delete(reject);
    }
  }
}
