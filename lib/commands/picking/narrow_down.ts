/** Chooses among candidates by a list of preferences. */

/**
 * Applies each preference in turn, and keeps the candidates that meet it. A
 * preference that none of the remaining ones meets is skipped.
 */
export function narrowDown<T>(
  candidates: readonly T[],
  preferences: readonly ((candidate: NoInfer<T>) => boolean)[],
): readonly T[] {
  let remaining = candidates;
  for (const isPreferred of preferences) {
    const preferred = remaining.filter(isPreferred);
    if (preferred.length > 0) remaining = preferred;
  }
  return remaining;
}

/** Returns the item of a list that has exactly one. */
export function onlyItem<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}
