/** Decides when a thread is held up, so that others overtake it. */
import type { Random } from "../../util/random.ts";

/** A thread is held up at one of this many locks. */
export const HOLD_AT_LOCK_ONE_IN = 2;
/** Holds of each kind take at most one part in this many of a node's time, so that it keeps up with its input. */
const SHARE = 4;
/** The period over which that share counts, in ns. */
const PERIOD_NS = 100e6;

/** One kind of holds in one node. */
export class Holds {
  readonly #random: Random;
  readonly #meanMs: number;
  readonly #oneIn: number;
  /** The time from which the holds so far no longer count. */
  #repaidNs = 0;

  /**
   * @param meanMs The mean length of a hold.
   * @param oneIn A thread is held up at one of this many chances.
   */
  constructor(random: Random, meanMs: number, oneIn: number) {
    this.#random = random;
    this.#meanMs = meanMs;
    this.#oneIn = oneIn;
  }

  /** Returns the length of a hold in ns, or `undefined` if the thread goes on. */
  draw(nowNs: number): number | undefined {
    if (this.#repaidNs > nowNs + PERIOD_NS) return undefined;
    if (this.#random.int(this.#oneIn) > 0) return undefined;
    const ns = Math.ceil(this.#meanMs * 1e6 * this.#random.exponential());
    this.#repaidNs = Math.max(this.#repaidNs, nowNs) + SHARE * ns;
    return ns;
  }
}
