/**
 * The process ids that traced and WebAssembly programs see. A run takes its ids from one
 * of many pools, so that runs side by side can have different ids, and still repeat.
 */
import { Random } from "../../util/random.ts";

/**
 * The parent of all nodes. Ids start above the kernel's limit, so that a system
 * call that Gyre doesn't translate reaches no other process.
 */
export const PARENT_ID = 5_000_000;

// These numbers are prime, so that the ids of nodes also differ in their last digits.
const POOLS = 251;
/** The ids for the first threads and children of a node. Only later ones reach into other pools. */
const IDS_PER_NODE = 503;

/**
 * Returns the pool of a run. Runs with the same pool must not overlap. A search plays
 * several forms of a failing seed at once, so their scripts and experiments count, too.
 */
export function idPoolOf(
  seed: number,
  script?: object,
  experiment?: object,
): number {
  return new Random(seed, JSON.stringify([script, experiment])).int(POOLS);
}

/**
 * Returns the process id that a program sees as its own.
 *
 * @param index The number of processes that the test has started before this one.
 */
export function firstProcessId(pool: number, index: number): number {
  return PARENT_ID + 1 + (index * POOLS + pool) * IDS_PER_NODE;
}
