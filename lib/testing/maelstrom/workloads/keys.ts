/** Key selection and batching that several workloads share. */
import type { Random } from "../../../util/random.ts";
import type { WorkloadOptions } from "../built_in.ts";

/**
 * The lowest key or value of a probe, a request that tests whether a node has
 * recovered. It is high, to keep probes apart from the regular operations.
 */
export const FIRST_PROBE_KEY = 1_000_000;

/** A schedule for replacing keys. Checks get slow if one key has too many operations. */
export interface KeyRotation {
  /** The number of keys in use at any time. */
  activeKeyCount: number;
  /** The mean number of workload operations per key before the key is replaced. */
  operationsPerKey: number;
}

/**
 * Picks a key for the operation with this index. With three active keys, the range
 * is first 0 to 2, later 3 to 5, and so on.
 */
export function pickKey(
  random: Random,
  index: number,
  { activeKeyCount, operationsPerKey }: KeyRotation,
): number {
  const generation = Math.floor(index / (activeKeyCount * operationsPerKey));
  return generation * activeKeyCount + random.int(activeKeyCount);
}

/** Splits a list into chunks of at most `length` items. */
export function splitIntoChunks<T>(items: readonly T[], length: number): T[][] {
  return Array.from(
    { length: Math.ceil(items.length / length) },
    (_, i) => items.slice(i * length, (i + 1) * length),
  );
}

/**
 * The weights of `n` slots add up to `2 ** n - 1`, which overflows beyond this
 * number.
 */
const MAX_WEIGHTED_SLOTS = 1023;

/** A position in the pool, which holds one active key at a time. */
interface Slot {
  key: number;
  writeCount: number;
}

/**
 * The active keys of a test, chosen as in Maelstrom. Each slot is picked twice as
 * often as the one before it, and gets a new key after `maxWritesPerKey` writes.
 */
export class KeyPool {
  readonly #slots: Slot[];
  readonly #maxWritesPerKey: number;
  #nextKey: number;

  constructor({ keyCount, maxWritesPerKey }: WorkloadOptions) {
    this.#slots = Array.from(
      { length: keyCount },
      (_, key) => ({ key, writeCount: 0 }),
    );
    this.#nextKey = keyCount;
    this.#maxWritesPerKey = maxWritesPerKey;
  }

  /** Picks a key to read. */
  pick(random: Random): number {
    return this.#pickSlot(random).key;
  }

  /**
   * Picks a key, counts a write to it, and returns the key with its next value: 1,
   * 2, 3, … A key that has reached its write limit is replaced first.
   */
  pickWrite(random: Random): { key: number; value: number } {
    const slot = this.#pickSlot(random);
    if (slot.writeCount === this.#maxWritesPerKey) {
      slot.key = this.#nextKey++;
      slot.writeCount = 0;
    }
    slot.writeCount++;
    return { key: slot.key, value: slot.writeCount };
  }

  #pickSlot(random: Random): Slot {
    // If there are too many slots, skip the first ones, whose weights are negligible.
    const count = Math.min(this.#slots.length, MAX_WEIGHTED_SLOTS);
    const skippedCount = this.#slots.length - count;
    // Slot 0 wins with a ticket from 1 to 2, slot 1 from 2 to 4, slot 2 from 4 to 8, …
    const ticket = 1 + random.fraction() * (2 ** count - 1);
    // The modulo guards against a logarithm that rounds up to `count`.
    const index = Math.floor(Math.log2(ticket)) % count;
    const slot = this.#slots[skippedCount + index];
    if (slot) return slot;
    throw new RangeError(`Cannot pick one of ${count} keys`);
  }
}
