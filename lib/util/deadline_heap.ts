/** A min-heap keyed by deadline that can remove any entry. */

/** The `position` of an entry before it is pushed, and after it is removed. */
export const NOT_IN_HEAP = -1;

/** An entry of a {@linkcode DeadlineHeap}. */
export interface HeapEntry {
  /** Orders entries with equal deadlines: the lower id comes first. */
  readonly id: number;
  /** The entry's index in the heap, or `NOT_IN_HEAP`. Only the heap writes it. */
  position: number;
}

/**
 * The heap's branching factor. A 4-ary heap is half as deep as a binary heap, so a
 * removal moves half as many entries.
 */
const CHILDREN = 4;
/**
 * V8 doesn't release an array's capacity on `pop`. If the heap reaches this size
 * and later falls below a quarter of its peak, its arrays are copied to free memory.
 */
const MIN_SIZE_TO_SHRINK = 1000;

/**
 * A min-heap in an array. Each entry knows its position, so adding and removing
 * both take O(log n), and a removed entry leaves nothing behind.
 *
 * Invariant: no entry precedes its parent.
 */
export class DeadlineHeap<Entry extends HeapEntry> {
  #entries: Entry[] = [];
  /**
   * The entries' deadlines, by position. V8 stores floats unboxed in an array,
   * but not in a field.
   */
  #deadlines: number[] = [];
  /** The maximum size since the arrays were last copied. */
  #sizeMax = 0;

  get size(): number {
    return this.#entries.length;
  }

  /** The entry with the earliest deadline; `undefined` if the heap is empty. */
  get first(): Entry | undefined {
    return this.#entries[0];
  }

  /** The earliest deadline; `Infinity` if the heap is empty. */
  get firstDeadline(): number {
    return this.size === 0 ? Infinity : this.#deadlines[0]!;
  }

  push(entry: Entry, deadline: number): void {
    this.#place(entry, deadline, this.size);
    this.#sizeMax = Math.max(this.#sizeMax, this.size);
  }

  /** Removes an entry. Does nothing if the entry was already removed. */
  remove(entry: Entry): void {
    if (entry.position === NOT_IN_HEAP) return;
    const last = this.#entries.pop()!;
    const deadline = this.#deadlines.pop()!;
    if (last !== entry) this.#place(last, deadline, entry.position); // fill the gap
    entry.position = NOT_IN_HEAP;
    if (this.#sizeMax >= MIN_SIZE_TO_SHRINK && this.size < this.#sizeMax / 4) {
      this.#entries = this.#entries.slice();
      this.#deadlines = this.#deadlines.slice();
      this.#sizeMax = this.size;
    }
  }

  /** Fills a free position with an entry, and moves it up or down to where it belongs. */
  #place(entry: Entry, deadline: number, position: number): void {
    while (position > 0) {
      const parent = Math.floor((position - 1) / CHILDREN);
      if (!this.#precedes(entry, deadline, parent)) break;
      this.#put(this.#entries[parent]!, this.#deadlines[parent]!, position);
      position = parent;
    }
    while (position * CHILDREN + 1 < this.size) {
      const child = this.#earliestChild(position);
      if (this.#precedes(entry, deadline, child)) break;
      this.#put(this.#entries[child]!, this.#deadlines[child]!, position);
      position = child;
    }
    this.#put(entry, deadline, position);
  }

  #earliestChild(position: number): number {
    let earliest = position * CHILDREN + 1;
    const end = Math.min(earliest + CHILDREN, this.size);
    for (let child = earliest + 1; child < end; child++) {
      const deadline = this.#deadlines[child]!;
      if (this.#precedes(this.#entries[child]!, deadline, earliest)) {
        earliest = child;
      }
    }
    return earliest;
  }

  /** Whether an entry comes before the one at a position. */
  #precedes(entry: Entry, deadline: number, position: number): boolean {
    const otherDeadline = this.#deadlines[position]!;
    return deadline < otherDeadline ||
      (deadline === otherDeadline && entry.id < this.#entries[position]!.id);
  }

  #put(entry: Entry, deadline: number, position: number): void {
    this.#entries[position] = entry;
    this.#deadlines[position] = deadline;
    entry.position = position;
  }
}
