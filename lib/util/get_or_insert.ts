/** The methods that `Map` and `WeakMap` have in common. */
interface MapLike<Key, Value> {
  has(key: Key): boolean;
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
}

/**
 * Returns the value stored under `key`. If the key is absent, the result of
 * `create` is inserted first. A substitute for `Map.prototype.getOrInsertComputed`,
 * which older engines lack.
 */
export function getOrInsert<Key, Value>(
  map: MapLike<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  // Check with `has`, because `undefined` is a valid stored value.
  if (!map.has(key)) map.set(key, create());
  return map.get(key)!;
}
