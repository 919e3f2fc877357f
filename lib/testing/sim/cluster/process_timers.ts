/** The timers of a simulated process. */
import { EventQueue } from "../../util/event_queue.ts";

/**
 * The timers that a process has set since it last started. Times are in µs on
 * its clock.
 */
export class ProcessTimers {
  readonly #queue = new EventQueue();
  #immediateCount = 0;

  /** The number of pending timers. */
  get size(): number {
    return this.#queue.size;
  }

  /** The number of pending timers that were set without a delay. */
  get immediateCount(): number {
    return this.#immediateCount;
  }

  /** The time of the next timer; `Infinity` if there is none. */
  get nextTime(): number {
    return this.#queue.nextTime;
  }

  /**
   * Sets a timer.
   *
   * @param fn Called when the timer fires.
   * @returns A function that cancels the timer.
   */
  set(fn: () => void, nowUs: number, delayUs: number): () => void {
    let isArmed = true;
    const disarm = () => {
      if (isArmed && delayUs === 0) this.#immediateCount--;
      isArmed = false;
    };
    if (delayUs === 0) this.#immediateCount++;
    const cancel = this.#queue.schedule(nowUs + delayUs, () => {
      disarm();
      fn();
    });
    return () => {
      disarm();
      cancel();
    };
  }

  /** Removes the next timer, and returns its callback without calling it. */
  take(): () => void {
    return this.#queue.take();
  }
}
