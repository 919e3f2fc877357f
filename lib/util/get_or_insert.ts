/** The methods that `Map` and `WeakMap` have in common. */
interface MapLike<Key, Value> {
  has(key: Key): boolean;
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
}

/**
 * Returns the value of a key, which it creates if necessary. Older engines lack
 * `Map.prototype.getOrInsertComputed`.
 */
export function getOrInsert<Key, Value>(
  map: MapLike<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  // `undefined` may be a stored value, so only `has` can tell whether there is one.
  if (!map.has(key)) map.set(key, create());
  return map.get(key)!;
}
