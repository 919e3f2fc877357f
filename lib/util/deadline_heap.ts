/** An indexed min-heap keyed by deadline. */

/** From this size on, the arrays are copied when they have shrunk: V8 keeps the memory that `pop` frees. */
const LARGE = 1000;

/** Functions of the owner of the items. */
export interface DeadlineHeapOwner {
  /**
   * Called when an item has moved. The owner keeps the position, to remove the item.
   *
   * @param item The item.
   * @param position The item's new position.
   */
  moved(item: number, position: number): void;
  /**
   * Whether item `a` comes before item `b` if their deadlines are equal.
   *
   * @param a An item.
   * @param b Another item.
   */
  precedes(a: number, b: number): boolean;
}

/**
 * An indexed binary min-heap keyed by deadline. Items are numbers. The owner always
 * knows the position of each item, and can remove any of them in O(log n).
 */
export class DeadlineHeap {
  #deadlines: number[] = [];
  #items: number[] = [];
  /** Maximum size since the arrays were last copied. */
  #sizeMax = 0;
  readonly #owner: DeadlineHeapOwner;

  /** @param owner The owner of the items. */
  constructor(owner: DeadlineHeapOwner) {
    this.#owner = owner;
  }

  /** Number of items. */
  get size(): number {
    return this.#items.length;
  }

  /** The earliest deadline; `Infinity` if the heap is empty. */
  get firstDeadline(): number {
    return this.size === 0 ? Infinity : this.#deadlines[0]!;
  }

  /** The item with the earliest deadline. Only while the heap is not empty. */
  get firstItem(): number {
    return this.#items[0]!;
  }

  /**
   * Returns the deadline of an item.
   *
   * @param position The item's position.
   */
  deadlineAt(position: number): number {
    return this.#deadlines[position]!;
  }

  /**
   * Adds an item.
   *
   * @param deadline The item's deadline.
   * @param item The item.
   */
  push(deadline: number, item: number): void {
    this.#place(this.size, deadline, item);
    this.#sizeMax = Math.max(this.#sizeMax, this.size);
  }

  /**
   * Removes an item.
   *
   * @param position The item's position.
   */
  removeAt(position: number): void {
    const deadline = this.#deadlines.pop()!;
    const item = this.#items.pop()!;
    if (position < this.size) this.#place(position, deadline, item);
    if (this.#sizeMax >= LARGE && this.size < this.#sizeMax / 4) {
      this.#deadlines = this.#deadlines.slice();
      this.#items = this.#items.slice();
      this.#sizeMax = this.size;
    }
  }

  /**
   * Changes the deadline of an item.
   *
   * @param position The item's position.
   * @param deadline The new deadline.
   */
  update(position: number, deadline: number): void {
    this.#place(position, deadline, this.#items[position]!);
  }

  /** Inserts an item, starting at a free position. */
  #place(position: number, deadline: number, item: number): void {
    let at = position;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!this.#precedes(deadline, item, parent)) break;
      this.#put(at, this.#deadlines[parent]!, this.#items[parent]!);
      at = parent;
    }
    for (let child; (child = this.#firstChild(at)) < this.size; at = child) {
      if (this.#precedes(deadline, item, child)) break;
      this.#put(at, this.#deadlines[child]!, this.#items[child]!);
    }
    this.#put(at, deadline, item);
  }

  /** Returns the position of the child that comes first. It is past the end if there are no children. */
  #firstChild(position: number): number {
    const left = 2 * position + 1;
    const right = left + 1;
    return right < this.size &&
        this.#precedes(this.#deadlines[right]!, this.#items[right]!, left)
      ? right
      : left;
  }

  /** Whether an item comes before the one at a position. */
  #precedes(deadline: number, item: number, position: number): boolean {
    const other = this.#deadlines[position]!;
    return deadline < other ||
      deadline === other && this.#owner.precedes(item, this.#items[position]!);
  }

  #put(position: number, deadline: number, item: number): void {
    this.#deadlines[position] = deadline;
    this.#items[position] = item;
    this.#owner.moved(item, position);
  }
}
