/** The process ids that traced and WebAssembly programs see. */
import { Random } from "../../util/random.ts";

/**
 * The parent of all nodes. Ids start above the kernel's limit, so that a system
 * call that Gyre doesn't translate reaches no other process.
 */
export const PARENT_ID = 5_000_000;
/**
 * The distance between the first ids of two nodes. It is prime, so that the ids
 * also differ in their last digits.
 */
const DISTANCE = 10_007;

/**
 * Returns the process id that a program sees as its own.
 *
 * @param index The result of {@linkcode shuffleIndex}.
 */
export function firstProcessId(index: number): number {
  return PARENT_ID + 1 + index * DISTANCE;
}

/** The seed shuffles the processes in groups of this size. */
const GROUP_SIZE = 8;

/**
 * Returns the number under which a test's process runs. That number decides its id and
 * its runtime's hashes, so shuffling varies those, with few checkpoints for all seeds.
 *
 * @param index The number of processes that the test has started before this one.
 */
export function shuffleIndex(index: number, seed: number): number {
  const place = index % GROUP_SIZE;
  const group = Array.from({ length: GROUP_SIZE }, (_, i) => index - place + i);
  return new Random(seed, "process ids").shuffle(group)[place]!;
}
