/**
 * Decides on holds. A hold is a short delay of one thread, which lets other
 * threads overtake it and so reveals races.
 */
import type { Random } from "../../util/random.ts";

/** A thread is held up at one of this many locks. */
export const HOLD_AT_LOCK_ONE_IN = 2;
/**
 * Holds of each kind take at most 1/`REPAYMENT_FACTOR` of a node's time, so
 * that the node keeps up with its input.
 */
const REPAYMENT_FACTOR = 4;
/**
 * No hold starts while repaying the earlier ones would take longer than this,
 * in ns.
 */
const PERIOD_NS = 100e6;

/**
 * Draws one kind of holds for one node. Each hold is a debt that takes
 * `REPAYMENT_FACTOR` times its length to repay.
 */
export class Holds {
  readonly #random: Random;
  readonly #meanMs: number;
  readonly #oneIn: number;
  /** The time at which all holds so far are repaid. */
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

  /**
   * Returns the length of a hold in ns, or `undefined` if the thread goes on.
   */
  draw(nowNs: number): number | undefined {
    if (this.#repaidNs > nowNs + PERIOD_NS) return undefined;
    if (this.#random.int(this.#oneIn) > 0) return undefined;
    const ns = Math.ceil(this.#meanMs * 1e6 * this.#random.exponential());
    this.#repaidNs = Math.max(this.#repaidNs, nowNs) + REPAYMENT_FACTOR * ns;
    return ns;
  }
}
