/** Returns the value of a key, which it creates if necessary. Older engines lack `Map.prototype.getOrInsertComputed`. */
export function getOrInsert<Key, Value>(
  map: Pick<Map<Key, Value>, "get" | "has"> & {
    set(key: Key, value: Value): unknown;
  },
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  if (!map.has(key)) map.set(key, create());
  return map.get(key)!;
}
