/** An array with at least one item, so that `items[0]` is certain to exist. */
export type NonEmpty<T> = [T, ...T[]];

/** Whether an array has at least one item. */
export function isNonEmpty<T>(items: T[]): items is NonEmpty<T>;
export function isNonEmpty<T>(
  items: readonly T[],
): items is Readonly<NonEmpty<T>>;
export function isNonEmpty(items: readonly unknown[]): boolean {
  return items.length > 0;
}

/** Returns the last item. Unlike `items.at(-1)`, its type rules out `undefined`. */
export function lastItem<T>(items: Readonly<NonEmpty<T>>): T {
  return items[items.length - 1]!;
}
