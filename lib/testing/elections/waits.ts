/**
 * Runs steps that wait for events. The simulator's clock doesn't wait for
 * promises, so the steps are a generator.
 */
import type { Scheduler } from "../util/scheduler.ts";

/** A wait that ends when its condition holds, or else after its time. */
export interface Wait {
  maxMs: number;
  until?: () => boolean;
}

/** Steps that yield their waits. */
export type Waiting<Result = void> = Generator<Wait, Result>;

/** Resumes one generator whenever its wait has ended. */
export class Waiter {
  readonly #time: Scheduler;
  #checkWait: () => void = () => {};

  constructor(time: Scheduler) {
    this.#time = time;
  }

  /** Ends the present wait if its condition holds. Call this after each event. */
  check(): void {
    this.#checkWait();
  }

  /** Runs steps up to their next wait, and so on. Calls `onEnd` after the last one. */
  run(steps: Waiting, onEnd: () => void): void {
    let next = steps.next();
    while (next.done !== true && next.value.until?.()) next = steps.next();
    if (next.done === true) return onEnd();
    const time = this.#time;
    const { maxMs, until } = next.value;
    const resume = () => {
      this.#checkWait = () => {};
      this.run(steps, onEnd);
    };
    const dueUs = time.nowUs() + Math.round(maxMs * 1000);
    const cancel = time.schedule(dueUs, resume);
    this.#checkWait = () => {
      if (!until?.()) return;
      this.#checkWait = () => {};
      cancel();
      // A node or a client is still handling the event that has ended the wait.
      time.schedule(time.nowUs(), resume);
    };
  }
}
