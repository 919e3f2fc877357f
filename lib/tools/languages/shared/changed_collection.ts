/** The advice on a collection that has changed during a loop over it. */

/**
 * Returns the fix, without a full stop. The error doesn't show which thread made
 * the change, so the fix covers both cases.
 *
 * @param copy Code that copies a collection, in the program's language.
 */
export function changedCollectionFix(copy: string): string {
  return `if the loop itself adds or removes items, loop over a copy, such as ${copy}. If another thread does, hold the same lock around the loop and around each change`;
}
