/** The virtual time of a simulation. */
import { EventQueue } from "../../../util/event_queue.ts";

/** The virtual time of a simulation, and the events to come. All times are in whole µs. */
export class VirtualScheduler {
  /** The events to come. */
  readonly queue: EventQueue = new EventQueue();
  /** The current time. */
  us = 0;
  /** The time at which the simulation ends. It is postponed while something is unfinished. */
  endUs = 0;

  /** The current time in ms. */
  get nowMs(): number {
    return this.us / 1000;
  }

  /**
   * Schedules an event.
   *
   * @returns A function that cancels it.
   */
  schedule(us: number, fn: () => void): () => void {
    return this.queue.schedule(us, fn);
  }

  /** Schedules an event that is never cancelled. */
  at(us: number, fn: () => void): void {
    this.queue.add(us, fn);
  }
}
