/** Keys that several workloads choose in the same way. */
import type { Random } from "../../../util/random.ts";
import type { WorkloadOptions } from "../test_workload.ts";

/**
 * The lowest key or value of a probe, a request that tests whether a node has
 * recovered. It is high, to keep probes apart from the regular operations.
 */
export const FIRST_PROBE_KEY = 1_000_000;

/** A schedule for replacing keys. Checks get slow if one key has too many operations. */
export interface KeyRotation {
  /** The number of keys in use at any time. */
  atOnce: number;
  /**
   * The mean number of the workload's operations for each key, after which a
   * new key replaces it.
   */
  operations: number;
}

/**
 * Picks a key for the operation with this index. With 3 at once, the keys are 0
 * to 2, later 3 to 5, and so on.
 */
export function pickKey(
  random: Random,
  index: number,
  { atOnce, operations }: KeyRotation,
): number {
  const generation = Math.floor(index / (atOnce * operations));
  return generation * atOnce + random.int(atOnce);
}

/** Splits a list into chunks of at most this length. */
export function splitIntoChunks<T>(items: readonly T[], length: number): T[][] {
  return Array.from(
    { length: Math.ceil(items.length / length) },
    (_, i) => items.slice(i * length, (i + 1) * length),
  );
}

/** The weights of `n` slots add up to `2 ** n - 1`, which overflows beyond this number. */
const MAX_WEIGHTED_SLOTS = 1023;

/** A key that is in use. */
interface Slot {
  key: number;
  writes: number;
}

/**
 * The keys of a test, chosen as in Maelstrom. Each slot is picked twice as often as
 * the one before it, and gets a new key after `maxWritesPerKey` writes.
 */
export class KeyPool {
  readonly #slots: Slot[];
  readonly #maxWrites: number;
  #nextKey: number;

  constructor({ keyCount, maxWritesPerKey }: WorkloadOptions) {
    this.#slots = Array.from(
      { length: keyCount },
      (_, key) => ({ key, writes: 0 }),
    );
    this.#nextKey = keyCount;
    this.#maxWrites = maxWritesPerKey;
  }

  /** Picks a key to read. */
  pick(random: Random): number {
    return this.#pickSlot(random).key;
  }

  /** Picks a key to write, and its next value: 1, 2, 3, … */
  pickWrite(random: Random): { key: number; value: number } {
    const slot = this.#pickSlot(random);
    if (slot.writes === this.#maxWrites) {
      slot.key = this.#nextKey++;
      slot.writes = 0;
    }
    slot.writes++;
    return { key: slot.key, value: slot.writes };
  }

  #pickSlot(random: Random): Slot {
    // If there are too many slots, skip the first ones, whose weights are negligible.
    const count = Math.min(this.#slots.length, MAX_WEIGHTED_SLOTS);
    const skipped = this.#slots.length - count;
    // Slot 0 wins with a ticket from 1 to 2, slot 1 from 2 to 4, slot 2 from 4 to 8, …
    const ticket = 1 + random.fraction() * (2 ** count - 1);
    // The remainder guards against a logarithm that rounds up to `count`.
    const index = Math.floor(Math.log2(ticket)) % count;
    const slot = this.#slots[skipped + index];
    if (slot) return slot;
    throw new RangeError(`Cannot pick one of ${count} keys`);
  }
}
