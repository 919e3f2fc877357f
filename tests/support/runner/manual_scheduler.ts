import { EventQueue } from "../../../lib/testing/util/event_queue.ts";
import type { Scheduler } from "../../../lib/testing/util/scheduler.ts";

/** Time that passes only from event to event. */
export class ManualScheduler implements Scheduler {
  readonly queue: EventQueue = new EventQueue();
  #nowUs = 0;

  nowUs(): number {
    return this.#nowUs;
  }

  schedule(us: number, fn: () => void): () => void {
    return this.queue.schedule(us, fn);
  }

  /** Calls what is due until a condition holds. */
  async runUntil(isOver: () => boolean): Promise<void> {
    while (!isOver() && this.queue.size > 0) {
      this.#nowUs = Math.max(this.#nowUs, this.queue.nextTime);
      this.queue.take()();
      await undefined; // clients continue in microtasks
      await undefined;
    }
  }
}
