/** The asynchronous work of a node that has not finished. */
import { plural } from "../../../util/plural.ts";

/** Promises of handlers, callbacks and periodic work that have not settled. */
export class UnfinishedWork {
  readonly #work: Map<Promise<unknown>, string> = new Map();

  /** The number of promises. */
  get size(): number {
    return this.#work.size;
  }

  /**
   * Adds a promise until it settles.
   *
   * @param description The work, such as "the handler of …".
   * @param fulfilled Called with the promise's value.
   */
  add(
    promise: Promise<unknown>,
    description: string,
    fulfilled: (value: unknown) => void,
  ): void {
    const ended = () => void this.#work.delete(promise);
    this.#work.set(promise, description);
    promise.then((value) => {
      ended();
      fulfilled(value);
    }, ended);
  }

  /** Describes the problem if work is unfinished at the end of a simulation. */
  problem(): string | undefined {
    const [first] = this.#work.values();
    if (first === undefined) return undefined;
    const others = this.size - 1;
    return `${first} has not ended${
      others > 0
        ? ` (nor ${others === 1 ? "has" : "have"} ${plural(others, "other")})`
        : ""
    }. Real timers, files and fetches never complete in a simulation: use node.sleep instead of setTimeout`;
  }
}
