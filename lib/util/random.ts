/** Seeded random numbers. */

/** The number of distinct 32-bit values. */
const UINT32_RANGE = 2 ** 32;

/** A source of random choices. */
export interface Chooser {
  /**
   * Chooses an integer in the range [0, n).
   *
   * @param n The number of choices.
   */
  int(n: number): number;
}

/**
 * A seeded pseudorandom number generator: the lower 32 bits of xoroshiro128+ by
 * Blackman and Vigna. The same seed and stream produce the same sequence in every
 * JavaScript engine. To guarantee this, the methods avoid functions such as
 * `Math.log`, whose rounding may differ between engines.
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
   * Creates a generator. Use a separate stream for each purpose, so that an extra
   * draw for one purpose doesn't shift the numbers drawn for the others.
   *
   * @param seed A non-negative safe integer.
   * @param stream A name that selects an independent sequence for the same seed.
   */
  constructor(seed: number, stream: string) {
    const seedWord = (index: number) =>
      hashString(`${seed} ${stream} ${index}`);
    this.#high0 = seedWord(1);
    this.#low0 = seedWord(2);
    this.#high1 = seedWord(3);
    this.#low1 = seedWord(4);
  }

  /** Advances the state, and returns 32 random bits as a signed integer. */
  #nextSigned(): number {
    const high0 = this.#high0;
    const low0 = this.#low0;
    const bits = (low0 + this.#low1) | 0;
    const xorHigh = this.#high1 ^ high0;
    const xorLow = this.#low1 ^ low0;
    // s0 = rotl(s0, 24) ^ x ^ (x << 16) and s1 = rotl(x, 37), where x = s0 ^ s1
    this.#high0 = (high0 << 24 | low0 >>> 8) ^ xorHigh ^
      (xorHigh << 16 | xorLow >>> 16);
    this.#low0 = (low0 << 24 | high0 >>> 8) ^ xorLow ^ (xorLow << 16);
    // Rotating by 37 = 32 + 5 swaps the halves, and then rotates by 5.
    this.#high1 = xorLow << 5 | xorHigh >>> 27;
    this.#low1 = xorHigh << 5 | xorLow >>> 27;
    return bits;
  }

  #nextUnsigned(): number {
    return this.#nextSigned() >>> 0;
  }

  /**
   * Returns a uniformly distributed integer in the range [0, n).
   *
   * @param n The number of choices, from 1 to 2^32.
   */
  int(n: number): number {
    if (n <= 1) return 0; // a forced choice draws no number
    // Rejection sampling: discard draws at or above `limit` to avoid modulo bias.
    // `limit` is a multiple of `n`, so all remainders are equally frequent below it.
    const limit = UINT32_RANGE - UINT32_RANGE % n;
    for (;;) {
      // Shift the signed value into [0, 2^32). `#nextUnsigned` maps the bits
      // differently, so using it would change the results of existing seeds.
      const drawn = this.#nextSigned() + UINT32_RANGE / 2;
      if (drawn < limit) return drawn % n;
    }
  }

  /** Returns a number in the range [0, 1), in steps of 2^-32. */
  fraction(): number {
    return this.#nextUnsigned() / UINT32_RANGE;
  }

  /**
   * Returns `true` with the given probability.
   *
   * @param probability The probability, from 0 to 1.
   */
  chance(probability: number): boolean {
    // An impossible event draws no number, so it doesn't change later choices.
    return probability > 0 && this.#nextUnsigned() < probability * UINT32_RANGE;
  }

  /**
   * Returns an item chosen uniformly at random.
   *
   * @param items Must not be empty.
   */
  pick<T>(items: readonly T[]): T {
    return items[this.int(items.length)]!;
  }

  /**
   * Returns the items in a random order (Fisher–Yates shuffle).
   *
   * @param items The items to shuffle. This array is not modified.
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
    for (let integerPart = 0;; integerPart++) {
      const first = this.#nextUnsigned();
      // A descending run that starts at the fraction x has odd length with
      // probability e^-x, which is the acceptance rate that the method needs.
      const isAccepted = this.#drawDescendingRun(first) % 2 === 1;
      if (isAccepted) return integerPart + first / UINT32_RANGE;
      // A round is rejected with probability 1/e. That is also the probability that
      // an exponential number of at least k reaches k + 1.
    }
  }

  /**
   * Draws numbers until they stop decreasing. Returns the length of the descending
   * run, including `first`.
   */
  #drawDescendingRun(first: number): number {
    let previous = first;
    for (let length = 1;; length++) {
      const next = this.#nextUnsigned();
      if (next >= previous) return length;
      previous = next;
    }
  }
}

/** Returns a 32-bit hash of a text: FNV-1a with the finalizer of MurmurHash3. */
function hashString(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  }
  hash = Math.imul(hash ^ hash >>> 16, 0x85ebca6b);
  hash = Math.imul(hash ^ hash >>> 13, 0xc2b2ae35);
  return hash ^ hash >>> 16;
}
