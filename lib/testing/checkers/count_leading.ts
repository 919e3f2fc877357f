/**
 * Counts the items at the start of a list that pass a test, by binary search. All
 * items that pass must come before all that don't.
 */
export function countLeading<T>(
  items: ArrayLike<T>,
  passes: (item: T) => boolean,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
