/**
 * Returns the item for a turn, counted from 0. After the last item, the first
 * has its turn again.
 */
export function inTurn<T>(items: readonly T[], turn: number): T {
  const item = items[turn % items.length];
  if (item === undefined) throw new RangeError(`No item has the turn ${turn}`);
  return item;
}
