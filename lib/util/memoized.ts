/** Caches the results of a function. */
import { getOrInsert } from "./get_or_insert.ts";

/** Wraps `compute` so that it runs once per key. Cached results are never evicted. */
export function memoized<Key, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const results = new Map<Key, Value>();
  return (key) => getOrInsert(results, key, () => compute(key));
}
