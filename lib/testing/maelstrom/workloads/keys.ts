/** Keys that several workloads choose in the same way. */
import type { Random } from "../../../util/random.ts";
import type { WorkloadOptions } from "../test_workload.ts";

/** The lowest key and element of probes. */
export const PROBED = 1_000_000;

/** How keys are used: checks take longer the more operations a key has. */
export interface KeyUse {
  /** The number of keys in use at any time. */
  atOnce: number;
  /** The mean number of the workload's operations for each key, after which a new key replaces it. */
  operations: number;
}

/** Returns one of the keys in use when an operation is generated. They are all replaced at the same time. */
export function pickKey(
  random: Random,
  index: number,
  { atOnce, operations }: KeyUse,
): number {
  return Math.floor(index / (atOnce * operations)) * atOnce +
    random.int(atOnce);
}

/** Splits a list into parts of at most this length. */
export function partsOf<T>(items: readonly T[], length: number): T[][] {
  return Array.from(
    { length: Math.ceil(items.length / length) },
    (_, i) => items.slice(i * length, (i + 1) * length),
  );
}

/** The keys of a test, as Elle chooses them: each of them half as often as the one after it. */
export class Keys {
  readonly #active: number[];
  readonly #writes: Map<number, number> = new Map();
  readonly #maxWrites: number;
  #next: number;

  constructor({ keyCount, maxWritesPerKey }: WorkloadOptions) {
    this.#active = Array.from({ length: keyCount }, (_, key) => key);
    this.#next = keyCount;
    this.#maxWrites = maxWritesPerKey;
  }

  pick(random: Random): number {
    return this.#active[this.#place(random)]!;
  }

  /** Picks a key and the next value for it. */
  write(random: Random): [key: number, value: number] {
    const place = this.#place(random);
    let key = this.#active[place]!;
    if (this.#writes.get(key) === this.#maxWrites) {
      this.#writes.delete(key);
      key = this.#active[place] = this.#next++;
    }
    const value = 1 + (this.#writes.get(key) ?? 0);
    this.#writes.set(key, value);
    return [key, value];
  }

  #place(random: Random): number {
    const count = this.#active.length;
    const sum = 2 ** count - 1; // 1 + 2 + 4 + …
    return Math.floor(Math.log2(1 + random.fraction() * sum)) % count;
  }
}
