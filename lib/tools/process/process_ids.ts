/** The process ids that traced and WebAssembly programs see. */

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
 * @param index The number of programs that the test has started before this
 * one.
 */
export function firstProcessId(index: number): number {
  return PARENT_ID + 1 + index * DISTANCE;
}
