/** Seeded random numbers. */

/** The number of values that 32 bits can have. */
const RANGE = 2 ** 32;

/** A source of random choices. */
export interface Chooser {
  /**
   * Chooses a whole number from 0 to below `n`.
   *
   * @param n The number of choices.
   */
  int(n: number): number;
}

/**
 * A seeded generator of random numbers: the lower 32 bits of xoroshiro128+ by
 * Blackman and Vigna. The same seed and stream give the same numbers in every
 * engine, because the methods use only integers and comparisons: the last bit
 * of a `Math.log` may differ between engines.
 *
 * @example
 * ```ts
 * import { Random } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * const dice = (seed: number) => {
 *   const random = new Random(seed, "dice");
 *   return [random.int(6), random.int(6), random.int(6)];
 * };
 * assertEquals(dice(1), dice(1));
 * ```
 */
export class Random implements Chooser {
  // The two 64-bit words of the state, each as two signed 32-bit halves.
  #high0: number;
  #low0: number;
  #high1: number;
  #low1: number;

  /**
   * Creates a generator. Use a separate stream for each purpose: an additional
   * number for one purpose then changes no other.
   *
   * @param seed An integer from 0 to below 2^53.
   * @param stream The name of the purpose.
   */
  constructor(seed: number, stream: string) {
    const word = (n: number) => scramble(`${seed} ${stream} ${n}`);
    this.#high0 = word(1);
    this.#low0 = word(2);
    this.#high1 = word(3);
    this.#low1 = word(4);
  }

  /** The next 32 bits, as a signed integer. */
  #next(): number {
    const high0 = this.#high0;
    const low0 = this.#low0;
    const bits = (low0 + this.#low1) | 0;
    const high = this.#high1 ^ high0;
    const low = this.#low1 ^ low0;
    // s0 = rotl(s0, 24) ^ x ^ (x << 16) and s1 = rotl(x, 37), where x = s0 ^ s1
    this.#high0 = (high0 << 24 | low0 >>> 8) ^ high ^ (high << 16 | low >>> 16);
    this.#low0 = (low0 << 24 | high0 >>> 8) ^ low ^ (low << 16);
    this.#high1 = low << 5 | high >>> 27;
    this.#low1 = high << 5 | low >>> 27;
    return bits;
  }

  #nextUnsigned(): number {
    return this.#next() >>> 0;
  }

  /**
   * Returns an integer from 0 to below `n`, with equal probabilities.
   *
   * @param n The number of choices, from 1 to 2^32.
   */
  int(n: number): number {
    if (n <= 1) return 0;
    // Above the largest multiple of n the remainders are not equally likely.
    const limit = RANGE - RANGE % n;
    for (;;) {
      // Not `#nextUnsigned`, which would give existing seeds other numbers.
      const drawn = this.#next() + RANGE / 2;
      if (drawn < limit) return drawn % n;
    }
  }

  /** Returns a number from 0 to below 1, in steps of 2^-32. */
  fraction(): number {
    return this.#nextUnsigned() / RANGE;
  }

  /**
   * Returns `true` with the given probability.
   *
   * @param probability The probability, from 0 to 1.
   */
  chance(probability: number): boolean {
    // An impossible event draws no number, so it doesn't change later choices.
    return probability > 0 && this.#nextUnsigned() < probability * RANGE;
  }

  /**
   * Returns one of the items, with equal probabilities.
   *
   * @param items The items: at least one.
   */
  pick<T>(items: readonly T[]): T {
    return items[this.int(items.length)]!;
  }

  /**
   * Returns the items in a random order (Fisher–Yates shuffle).
   *
   * @param items The items. The list itself is not changed.
   */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let i = shuffled.length - 1; i > 0; i--) {
      const j = this.int(i + 1);
      [shuffled[i], shuffled[j]] = [shuffled[j]!, shuffled[i]!];
    }
    return shuffled;
  }

  /**
   * Returns an exponentially distributed number with mean 1, in steps of 2^-32. It
   * uses von Neumann's method ("Various techniques used in connection with random
   * digits", 1951), which needs only comparisons.
   */
  exponential(): number {
    for (let whole = 0;; whole++) {
      const first = this.#nextUnsigned();
      // For a fraction x, the length is odd with the probability e^-x.
      const isAccepted = this.#drawFallingRun(first) % 2 === 1;
      if (isAccepted) return whole + first / RANGE;
    }
  }

  /** Draws numbers while they get smaller. Returns the length of that run, including `first`. */
  #drawFallingRun(first: number): number {
    let previous = first;
    for (let length = 1;; length++) {
      const next = this.#nextUnsigned();
      if (next >= previous) return length;
      previous = next;
    }
  }
}

/** Returns a 32-bit hash of a text: FNV-1a with the finalizer of MurmurHash3. */
function scramble(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  }
  hash = Math.imul(hash ^ hash >>> 16, 0x85ebca6b);
  hash = Math.imul(hash ^ hash >>> 13, 0xc2b2ae35);
  return hash ^ hash >>> 16;
}
