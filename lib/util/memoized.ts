/** Remembers the results of a function. */
import { getOrInsert } from "./get_or_insert.ts";

/** Returns a function that calls `compute` once for each key. */
export function memoized<Key, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const results = new Map<Key, Value>();
  return (key) => getOrInsert(results, key, () => compute(key));
}
