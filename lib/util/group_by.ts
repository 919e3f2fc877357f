import type { NonEmpty } from "./non_empty.ts";

/** `Map.groupBy`, with a type which says that no group is empty. */
export function groupBy<T, Key = string>(
  items: readonly T[],
  keyOf: (item: NoInfer<T>) => Key,
): Map<Key, NonEmpty<T>> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<Key, NonEmpty<T>>;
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
