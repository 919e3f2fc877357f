/** The asynchronous work of a node that has not finished. */
import { plural } from "../../../util/plural.ts";

const ADVICE =
  "Real timers, files and fetches never complete in a simulation: use node.sleep instead of setTimeout";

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
  describe(): string | undefined {
    const [first] = this.#work.values();
    if (first === undefined) return undefined;
    const others = this.size - 1;
    if (others === 0) return `${first} has not ended. ${ADVICE}`;
    const verb = others === 1 ? "has" : "have";
    const rest = plural(others, "other");
    return `${first} has not ended (nor ${verb} ${rest}). ${ADVICE}`;
  }
}
