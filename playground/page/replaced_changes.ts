/** Treats the partitions that the user makes at the same time as one change. */
import type { Intervention } from "../../lib/testing/sim/mod.ts";

/**
 * Whether `next` is a partition that supersedes the partition `change` at the
 * same time. That happens because the user moves nodes between groups one at a
 * time.
 */
export function isReplaced(
  change: Intervention | undefined,
  next: Intervention | undefined,
): boolean {
  return change?.kind === "partition" && next?.kind === "partition" &&
    next.groups.length > 1 && change.atMs === next.atMs;
}

/** Removes the change at an index, and the partitions that it has replaced. */
export function withoutChange(
  changes: readonly Intervention[],
  index: number,
): Intervention[] {
  let first = index;
  while (isReplaced(changes[first - 1], changes[first])) first--;
  return changes.toSpliced(first, index - first + 1);
}
