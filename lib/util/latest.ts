/** The latest items of a stream. It drops old ones in batches, as `shift` would move all others each time. */
export class Latest<T> {
  readonly #limit: number;
  #items: T[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Up to `limit` items, oldest first. */
  get items(): T[] {
    return this.#items.slice(-this.#limit);
  }

  get last(): T | undefined {
    return this.#items.at(-1);
  }

  add(item: T): void {
    this.#items.push(item);
    if (this.#items.length > 2 * this.#limit) this.#items = this.items;
  }
}
