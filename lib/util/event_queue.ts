/** A queue of future events in virtual time. */
import { DeadlineHeap } from "./deadline_heap.ts";

/**
 * Functions to call at certain times. Events with the same time run in the order in
 * which they were scheduled, so that runs are deterministic.
 *
 * @example
 * ```ts
 * import { EventQueue } from "@gyre/node/sim";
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
  readonly #heap: DeadlineHeap;
  readonly #fns: ((() => void) | undefined)[] = [];
  /** The number of each slot's event, in the order of scheduling. */
  readonly #orders: number[] = [];
  readonly #positions: number[] = [];
  readonly #free: number[] = [];
  #scheduled = 0;

  /** Creates an empty queue. */
  constructor() {
    this.#heap = new DeadlineHeap({
      moved: (slot, position) => this.#positions[slot] = position,
      precedes: (a, b) => this.#orders[a]! < this.#orders[b]!,
    });
  }

  /** Number of future events. */
  get size(): number {
    return this.#heap.size;
  }

  /** The time of the next event; `Infinity` if there is none. */
  get nextTime(): number {
    return this.#heap.firstDeadline;
  }

  /** The function of the next event; `undefined` if there is none. */
  get first(): (() => void) | undefined {
    return this.size > 0 ? this.#fns[this.#heap.firstItem] : undefined;
  }

  /**
   * Adds an event.
   *
   * @param time The time, in any unit.
   * @param fn The function to call.
   * @returns Cancels the event.
   */
  schedule(time: number, fn: () => void): () => void {
    const slot = this.#insert(time, fn);
    const order = this.#orders[slot];
    return () => {
      if (this.#orders[slot] === order) this.#remove(slot);
    };
  }

  /**
   * Adds an event that can't be cancelled. This is slightly faster.
   *
   * @param time The time, in any unit.
   * @param fn The function to call.
   */
  add(time: number, fn: () => void): void {
    this.#insert(time, fn);
  }

  /**
   * Removes the next event. The queue must not be empty.
   *
   * @returns The function to call.
   */
  take(): () => void {
    const slot = this.#heap.firstItem;
    const fn = this.#fns[slot]!;
    this.#remove(slot);
    return fn;
  }

  #insert(time: number, fn: () => void): number {
    const slot = this.#free.pop() ?? this.#fns.length;
    this.#fns[slot] = fn;
    this.#orders[slot] = this.#scheduled++;
    this.#heap.push(time, slot);
    return slot;
  }

  #remove(slot: number): void {
    this.#heap.removeAt(this.#positions[slot]!);
    this.#fns[slot] = undefined;
    this.#orders[slot] = -1;
    this.#free.push(slot);
  }
}
