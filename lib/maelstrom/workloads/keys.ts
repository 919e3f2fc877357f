/** Keys that several workloads choose in the same way. */
import type { Random } from "../../util/random.ts";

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
