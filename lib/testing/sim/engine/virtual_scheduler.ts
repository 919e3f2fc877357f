/** The virtual time of a simulation. */
import { EventQueue } from "../../util/event_queue.ts";

/** A virtual clock with a queue of scheduled events. Times are in whole µs. */
export class VirtualScheduler {
  /** The scheduled events, ordered by time. */
  readonly queue: EventQueue = new EventQueue();
  /** The current time. */
  nowUs = 0;
  /**
   * The time at which the simulation ends. It is postponed while clients, RPCs
   * or process shutdowns are unfinished.
   */
  endUs = 0;

  /** The current time in ms. */
  get nowMs(): number {
    return this.nowUs / 1000;
  }

  /**
   * Schedules an event.
   *
   * @returns A function that cancels the event.
   */
  schedule(atUs: number, fn: () => void): () => void {
    return this.queue.schedule(atUs, fn);
  }

  /** Schedules an event that is never cancelled. */
  at(atUs: number, fn: () => void): void {
    this.queue.add(atUs, fn);
  }
}
