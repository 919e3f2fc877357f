/** A queue of future events in virtual time. */
import {
  DeadlineHeap,
  type HeapEntry,
  NOT_IN_HEAP,
} from "../../util/deadline_heap.ts";

interface ScheduledEvent extends HeapEntry {
  readonly fn: () => void;
}

/**
 * A priority queue of callbacks, ordered by time. Events with the same time are
 * taken in the order in which they were scheduled, which keeps runs deterministic.
 *
 * @example
 * ```ts
 * import { EventQueue } from "./event_queue.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const queue = new EventQueue();
 * const called: string[] = [];
 * queue.schedule(20, () => called.push("b"));
 * queue.schedule(10, () => called.push("a"));
 * const cancel = queue.schedule(15, () => called.push("never"));
 * cancel();
 * while (queue.size > 0) queue.take()();
 * assertEquals(called, ["a", "b"]);
 * ```
 */
export class EventQueue {
  readonly #heap = new DeadlineHeap<ScheduledEvent>();
  #nextId = 0;

  /** Number of future events. */
  get size(): number {
    return this.#heap.size;
  }

  /** The time of the next event; `Infinity` if there is none. */
  get nextTime(): number {
    return this.#heap.firstDeadline;
  }

  /** The next event's callback; `undefined` if the queue is empty. */
  get first(): (() => void) | undefined {
    return this.#heap.first?.fn;
  }

  /**
   * Adds an event.
   *
   * @param time The time, in any unit that all events share.
   * @returns A function that cancels the event.
   */
  schedule(time: number, fn: () => void): () => void {
    const event = this.#insert(time, fn);
    return () => this.#heap.remove(event);
  }

  /**
   * Adds an event that can't be cancelled. Slightly faster than `schedule`.
   *
   * @param time The time, in any unit that all events share.
   */
  add(time: number, fn: () => void): void {
    this.#insert(time, fn);
  }

  /**
   * Removes the next event.
   *
   * @returns The event's callback, which the caller must invoke.
   * @throws {TypeError} The queue is empty.
   */
  take(): () => void {
    const event = this.#heap.first;
    if (event === undefined) {
      throw new TypeError("Cannot take an event as the queue is empty");
    }
    this.#heap.remove(event);
    return event.fn;
  }

  #insert(time: number, fn: () => void): ScheduledEvent {
    const event = { id: this.#nextId++, position: NOT_IN_HEAP, fn };
    this.#heap.push(event, time);
    return event;
  }
}
