/** The asynchronous work of a node that has not finished. */
import { plural } from "../../../util/plural.ts";

const ADVICE =
  "Real timers, files and fetches never complete in a simulation: use node.sleep instead of setTimeout";

/** Promises of handlers, callbacks and periodic work that have not settled. */
export class UnfinishedWork {
  readonly #descriptions: Map<Promise<unknown>, string> = new Map();

  /** The number of unsettled promises. */
  get size(): number {
    return this.#descriptions.size;
  }

  /**
   * Tracks a promise until it settles.
   *
   * @param description Names the work in error messages, such as "the handler
   *   of …".
   * @param onFulfilled Called with the promise's value.
   */
  add(
    promise: Promise<unknown>,
    description: string,
    onFulfilled: (value: unknown) => void,
  ): void {
    const untrack = () => void this.#descriptions.delete(promise);
    this.#descriptions.set(promise, description);
    promise.then((value) => {
      untrack();
      onFulfilled(value);
    }, untrack);
  }

  /** Describes the problem if work is unfinished at the end of a simulation. */
  describe(): string | undefined {
    const [oldestWork] = this.#descriptions.values();
    if (oldestWork === undefined) return undefined;
    const otherCount = this.size - 1;
    if (otherCount === 0) return `${oldestWork} has not ended. ${ADVICE}`;
    const verb = otherCount === 1 ? "has" : "have";
    const otherWork = plural(otherCount, "other");
    return `${oldestWork} has not ended (nor ${verb} ${otherWork}). ${ADVICE}`;
  }
}
