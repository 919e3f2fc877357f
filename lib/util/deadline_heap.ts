/** A min-heap keyed by deadline that can remove any entry. */

/** An entry of a {@linkcode DeadlineHeap}. */
export interface HeapEntry {
  readonly deadline: number;
  /** Orders entries with equal deadlines: the lower id comes first. */
  readonly id: number;
  /** The entry's index in the heap, or -1 outside of it. Only the heap writes it. */
  position: number;
}

/** V8 keeps the memory that `pop` frees, so an array that was this long is copied when it has shrunk. */
const LARGE = 1000;

/**
 * A binary min-heap in an array. Each entry knows its position, so adding and
 * removing both take O(log n), and a removed entry leaves nothing behind.
 *
 * Invariant: no entry precedes its parent, which is at `(position - 1) >> 1`.
 */
export class DeadlineHeap<Entry extends HeapEntry> {
  #entries: Entry[] = [];
  /** The maximum size since the array was last copied. */
  #sizeMax = 0;

  get size(): number {
    return this.#entries.length;
  }

  /** The entry with the earliest deadline; `undefined` if the heap is empty. */
  get first(): Entry | undefined {
    return this.size === 0 ? undefined : this.#entries[0];
  }

  /** The earliest deadline; `Infinity` if the heap is empty. */
  get firstDeadline(): number {
    return this.size === 0 ? Infinity : this.#entries[0]!.deadline;
  }

  push(entry: Entry): void {
    this.#place(entry, this.size);
    this.#sizeMax = Math.max(this.#sizeMax, this.size);
  }

  /** Removes an entry, unless it has been removed before. */
  remove(entry: Entry): void {
    if (entry.position === -1) return;
    const last = this.#entries.pop()!;
    if (last !== entry) this.#place(last, entry.position);
    entry.position = -1;
    if (this.#sizeMax >= LARGE && this.size < this.#sizeMax / 4) {
      this.#entries = this.#entries.slice();
      this.#sizeMax = this.size;
    }
  }

  /** Fills a free position with an entry, and moves it up or down to where it belongs. */
  #place(entry: Entry, position: number): void {
    const entries = this.#entries;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      if (!precedes(entry, entries[parent]!)) break;
      this.#put(entries[parent]!, position);
      position = parent;
    }
    for (;;) {
      let child = 2 * position + 1;
      if (child >= entries.length) break;
      const hasSibling = child + 1 < entries.length;
      if (hasSibling && precedes(entries[child + 1]!, entries[child]!)) child++;
      if (precedes(entry, entries[child]!)) break;
      this.#put(entries[child]!, position);
      position = child;
    }
    this.#put(entry, position);
  }

  #put(entry: Entry, position: number): void {
    this.#entries[position] = entry;
    entry.position = position;
  }
}

function precedes(a: HeapEntry, b: HeapEntry): boolean {
  return a.deadline < b.deadline || (a.deadline === b.deadline && a.id < b.id);
}
