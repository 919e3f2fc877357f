import type { NonEmpty } from "./non_empty.ts";

/** Groups items by key. A substitute for `Map.groupBy`, which older engines lack. */
export function groupBy<T, Key = string>(
  items: readonly T[],
  keyOf: (item: NoInfer<T>) => Key,
): Map<Key, NonEmpty<T>> {
  const groups = new Map<Key, NonEmpty<T>>();
  for (const item of items) addToGroup(groups, keyOf(item), item);
  return groups;
}

/** Appends an item to the group for `key`, creating the group if necessary. */
export function addToGroup<T, Key>(
  groups: Map<Key, T[]>,
  key: Key,
  item: T,
): void {
  const group = groups.get(key);
  if (group) group.push(item);
  else groups.set(key, [item]);
}
