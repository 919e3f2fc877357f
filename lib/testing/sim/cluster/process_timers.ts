/** The timers of a simulated process. */
import { EventQueue } from "../../../util/event_queue.ts";

/** The timers that a process has set since it last started. Times are in µs on its clock. */
export class ProcessTimers {
  readonly #queue = new EventQueue();
  #immediate = 0;

  /** The number of timers. */
  get size(): number {
    return this.#queue.size;
  }

  /** The number of timers that were set without a delay. */
  get immediate(): number {
    return this.#immediate;
  }

  /** The time of the next timer; `Infinity` if there is none. */
  get nextTime(): number {
    return this.#queue.nextTime;
  }

  /**
   * Sets a timer.
   *
   * @param fn Called when it fires.
   * @returns A function that cancels it.
   */
  set(fn: () => void, nowUs: number, delayUs: number): () => void {
    let isSet = true;
    const disarm = () => {
      if (isSet && delayUs === 0) this.#immediate--;
      isSet = false;
    };
    if (delayUs === 0) this.#immediate++;
    const cancel = this.#queue.schedule(nowUs + delayUs, () => {
      disarm();
      fn();
    });
    return () => {
      disarm();
      cancel();
    };
  }

  /** Removes the next timer, and returns the function that it calls. */
  take(): () => void {
    return this.#queue.take();
  }
}
