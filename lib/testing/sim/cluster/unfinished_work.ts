/** The asynchronous work of a node that has not finished. */
import { plural } from "../../../util/plural.ts";

const REAL_TIMER_ADVICE =
  "It waits for a promise that nothing has settled. Real timers, files and fetches never complete in a simulation: use node.sleep to wait";
const ENDLESS_HANDLER_ADVICE =
  "The node still waits for its own timers or RPCs, so the handler may be in an endless loop. If not, it waits for something that never happens in a simulation";

/** A call of a handler, a callback or a timer's function that has returned a promise. */
export interface Work {
  /** Names the work in error messages, such as "the handler of …". */
  description: string;
  /** Whether the work is a handler whose request still needs a reply. */
  owesReply(): boolean;
}

/** Promises of handlers, callbacks and periodic work that have not settled. */
export class UnfinishedWork {
  readonly #works: Set<Work> = new Set();
  /** The work that must end before the simulation does. */
  #required: Work[] = [];
  #advice = REAL_TIMER_ADVICE;

  /** The number of unsettled promises. */
  get size(): number {
    return this.#works.size;
  }

  /**
   * Tracks a promise until it settles.
   *
   * @param onFulfilled Called with the promise's value.
   */
  add(
    promise: Promise<unknown>,
    work: Work,
    onFulfilled: (value: unknown) => void,
  ): void {
    const untrack = () => void this.#works.delete(work);
    this.#works.add(work);
    promise.then((value) => {
      untrack();
      onFulfilled(value);
    }, untrack);
  }

  /**
   * Decides which of the current work must end. Later work need not.
   *
   * @param isNodeWaiting Whether the node has a pending RPC or one-shot timer. Any
   * work may then be waiting for that, as an endless loop in the background does.
   * Such work is a problem only if it owes a reply.
   */
  requireEnd(isNodeWaiting: boolean): void {
    const works = [...this.#works];
    this.#required = isNodeWaiting
      ? works.filter((work) => work.owesReply())
      : works;
    this.#advice = isNodeWaiting ? ENDLESS_HANDLER_ADVICE : REAL_TIMER_ADVICE;
  }

  /**
   * Describes the work that must end and hasn't, if there is any.
   *
   * Promise: In the end, no handler owes a reply, and nothing waits for a real
   * timer, a file or the network.
   * Source: docs/nodes/testing.md#checks
   */
  describeProblem(): string | undefined {
    const [oldest, ...others] = this.#required
      .filter((work) => this.#works.has(work));
    if (oldest === undefined) return undefined;
    const problem = `${oldest.description} has not ended`;
    if (others.length === 0) return `${problem}. ${this.#advice}`;
    const verb = others.length === 1 ? "has" : "have";
    const otherWork = plural(others.length, "other");
    return `${problem} (nor ${verb} ${otherWork}). ${this.#advice}`;
  }
}
