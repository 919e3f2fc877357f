/** Real time, as simulated clients, services and faults use it. */
import { EventQueue } from "../../testing/util/event_queue.ts";
import type { TestTime } from "./machine.ts";

/**
 * The event loop gets a turn after this long, in µs, even if more calls are
 * due.
 */
const MAX_TURN_US = 10_000;

/** Real time from now on. One timer serves all scheduled calls. */
export class RealTime implements TestTime {
  readonly #queue = new EventQueue();
  readonly #start: number = performance.now();
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The time for which the timer is set. */
  #timerUs = Infinity;

  /** The time in whole µs since this object was created. */
  nowUs(): number {
    return Math.round((performance.now() - this.#start) * 1000);
  }

  /**
   * Calls a function at a time, or as soon as possible afterwards.
   *
   * @param us The time in whole µs.
   * @param fn The function.
   * @returns Cancels the call.
   */
  schedule(us: number, fn: () => void): () => void {
    const cancel = this.#queue.schedule(us, fn);
    if (us < this.#timerUs) this.#setTimer();
    return cancel;
  }

  /**
   * Resolves after a time.
   *
   * @param ms The time in ms.
   */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.schedule(this.nowUs() + Math.round(ms * 1000), resolve);
    });
  }

  /** Cancels all calls. */
  stop(): void {
    clearTimeout(this.#timer);
    while (this.#queue.size > 0) this.#queue.take();
  }

  #setTimer(): void {
    clearTimeout(this.#timer);
    this.#timerUs = this.#queue.nextTime;
    if (this.#timerUs === Infinity) return;
    const ms = Math.ceil((this.#timerUs - this.nowUs()) / 1000);
    this.#timer = setTimeout(() => this.#callDue(), Math.max(0, ms));
  }

  #callDue(): void {
    this.#timerUs = -Infinity; // calls that are scheduled meanwhile set no timer
    const lastUs = this.nowUs() + MAX_TURN_US;
    while (this.#queue.nextTime <= Math.min(this.nowUs(), lastUs)) {
      this.#queue.take()();
    }
    this.#setTimer();
  }
}
