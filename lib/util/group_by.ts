import type { NonEmpty } from "./non_empty.ts";

/** Groups items by a key. Older engines lack `Map.groupBy`. */
export function groupBy<T, Key = string>(
  items: readonly T[],
  keyOf: (item: NoInfer<T>) => Key,
): Map<Key, NonEmpty<T>> {
  const groups = new Map<Key, NonEmpty<T>>();
  for (const item of items) addToGroup(groups, keyOf(item), item);
  return groups;
}

/** Appends an item to the group of a key, which it creates if necessary. */
export function addToGroup<T, Key>(
  groups: Map<Key, T[]>,
  key: Key,
  item: T,
): void {
  const group = groups.get(key);
  if (group) group.push(item);
  else groups.set(key, [item]);
}
