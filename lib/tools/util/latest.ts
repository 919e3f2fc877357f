/**
 * A bounded buffer that keeps the most recent `limit` items. Old items are evicted
 * in batches, because calling `shift` on every insertion would take linear time.
 */
export class Latest<T> {
  readonly #limit: number;
  #items: T[] = [];

  /** @param limit At least 1. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** A copy of the most recent items, oldest first. */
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
