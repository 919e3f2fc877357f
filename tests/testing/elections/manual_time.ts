/** A clock that moves only when a test says so. */
import type { Scheduler } from "../../../lib/testing/util/scheduler.ts";

export class ManualTime implements Scheduler {
  #nowUs = 0;
  #events: { atUs: number; fn: () => void }[] = [];

  nowUs(): number {
    return this.#nowUs;
  }

  get nowMs(): number {
    return this.#nowUs / 1000;
  }

  schedule(atUs: number, fn: () => void): () => void {
    const event = { atUs, fn };
    const before = this.#events.findLastIndex((other) => other.atUs <= atUs);
    this.#events.splice(before + 1, 0, event);
    return () => this.#events = this.#events.filter((other) => other !== event);
  }

  after(ms: number, fn: () => void): () => void {
    return this.schedule(this.#nowUs + ms * 1000, fn);
  }

  /** Runs the events of the next `ms`, or until `isOver` holds. */
  pass(ms: number, isOver = () => false): void {
    const untilUs = this.#nowUs + ms * 1000;
    while (this.#events.length > 0 && this.#events[0]!.atUs <= untilUs) {
      const { atUs, fn } = this.#events.shift()!;
      this.#nowUs = atUs;
      fn();
      if (isOver()) return;
    }
    this.#nowUs = untilUs;
  }
}
