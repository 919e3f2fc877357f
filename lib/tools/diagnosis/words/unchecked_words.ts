/** Puts a long list of the things that a pass has not checked into words. */

/** The number of items that are shown without `--verbose`. */
const BRIEF_COUNT = 2;

/**
 * Joins the first items of a list, and says how many more there are.
 *
 * @param items The most important item comes first.
 * @param isVerbose Whether to join all items.
 */
export function abridgeUnchecked(
  items: readonly string[],
  isVerbose: boolean | undefined,
): string {
  const moreCount = items.length - BRIEF_COUNT;
  if (isVerbose || moreCount <= 0) return items.join("; ");
  const shown = items.slice(0, BRIEF_COUNT).join("; ");
  return `${shown}. --verbose lists ${moreCount} more`;
}
