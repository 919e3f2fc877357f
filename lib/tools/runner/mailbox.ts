/** The messages on their way to one receiver. */
import { DeadlineHeap, type HeapEntry } from "../../util/deadline_heap.ts";
import type { Scheduler } from "../../testing/util/scheduler.ts";

/** The receiver of a {@linkcode Mailbox}. */
export interface Receiver<T> {
  /** Called when an item's turn has come. Returns whether it gets lost. */
  loses(item: T): boolean;
  receive(item: T): void;
}

/**
 * Delivers items as Maelstrom does: the mailbox takes the item that is due
 * first, and sleeps until its deadline. An item that is added meanwhile must
 * wait too, even if it is due earlier, as a client's request is. This affects
 * the latencies that the challenges grade.
 */
export class Mailbox<T> {
  readonly #heap = new DeadlineHeap<HeapEntry & { item: T }>();
  readonly #time: Scheduler;
  readonly #receiver: Receiver<T>;
  #nextId = 0;
  #isBusy = false;

  constructor(time: Scheduler, receiver: Receiver<T>) {
    this.#time = time;
    this.#receiver = receiver;
  }

  /** Adds an item that is due at a time in µs. */
  put(item: T, deadlineUs: number): void {
    // The heap sets `position`.
    this.#heap.push({ item, id: this.#nextId++, position: -1 }, deadlineUs);
    if (!this.#isBusy) this.#deliver();
  }

  #deliver(): void {
    this.#isBusy = true;
    for (let next = this.#heap.first; next; next = this.#heap.first) {
      const { item } = next;
      const deadlineUs = this.#heap.firstDeadline;
      this.#heap.remove(next);
      if (this.#receiver.loses(item)) continue;
      const nowUs = this.#time.nowUs();
      const waitMs = Math.floor((deadlineUs - nowUs) / 1000); // Maelstrom sleeps whole ms
      if (waitMs > 0) {
        this.#time.schedule(nowUs + waitMs * 1000, () => {
          this.#receiver.receive(item);
          this.#deliver();
        });
        return;
      }
      this.#receiver.receive(item);
    }
    this.#isBusy = false;
  }
}
