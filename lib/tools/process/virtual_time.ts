/** Time that jumps from event to event. */
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { EventQueue } from "../../testing/util/event_queue.ts";
import type { TestTime } from "./machine.ts";

/**
 * The event loop gets a turn after this many events or ms, for signals and the
 * progress line.
 */
const TURN = { events: 64, ms: 20 };

/**
 * Calls scheduled functions in order, without waiting. All promises settle
 * between two calls. Code on this time must await nothing real: time would pass
 * meanwhile.
 */
export class VirtualTime implements TestTime {
  readonly #queue = new EventQueue();
  #nowUs = 0;
  #isRunning = false;
  #isOver = false;
  #held: Promise<void> | undefined;

  nowUs(): number {
    return this.#nowUs;
  }

  schedule(us: number, fn: () => void): () => void {
    if (!this.#isRunning) this.#run();
    return this.#queue.schedule(us, fn);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.schedule(this.#nowUs + Math.round(ms * 1000), resolve);
    });
  }

  hold(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#held = promise;
    return () => {
      this.#held = undefined;
      resolve();
    };
  }

  stop(): void {
    this.#isOver = true;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let nextTurnMs = 0;
    for (let events = 0;; events++) {
      if (events % TURN.events === 0 || performance.now() > nextTurnMs) {
        await setImmediate();
        nextTurnMs = performance.now() + TURN.ms;
      } else {
        await settled();
      }
      while (this.#held) await this.#held.then(settled);
      if (this.#isOver || this.#queue.size === 0) break;
      this.#nowUs = Math.max(this.#nowUs, this.#queue.nextTime);
      this.#queue.take()();
    }
    this.#isRunning = false;
  }
}

/**
 * Resolves once the microtask queue is empty. This holds only if the caller
 * runs in a microtask, because `nextTick` callbacks then follow all microtasks.
 */
function settled(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}
