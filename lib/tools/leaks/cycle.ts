/** Takes turns among the items of a list. */

/**
 * Returns the item at an index that wraps around.
 *
 * @throws {RangeError} The list is empty.
 */
export function cycle<T>(items: readonly T[], index: number): T {
  const item = items[index % items.length];
  if (item === undefined) throw new RangeError("there is no item to take");
  return item;
}
