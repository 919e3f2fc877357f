/** Groups items by a text. Older engines lack `Map.groupBy`. */
export function groupBy<T>(
  items: readonly T[],
  textOf: (item: T) => string,
): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const text = textOf(item);
    const group = groups.get(text);
    if (group) group.push(item);
    else groups.set(text, [item]);
  }
  return groups;
}
