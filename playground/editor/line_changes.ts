/** Compares two texts line by line. */
import { diffArrays } from "diff";

/** A group of lines that differ. */
export interface Change {
  /** The position of the change in the new text, as a line index from 0. */
  at: number;
  /** The number of lines that were added at that position. */
  added: number;
  /** The lines that were removed at that position. */
  removed: readonly string[];
}

/**
 * Returns the changes that turn `before` into `after` with the fewest removed
 * and added lines.
 */
export function changesBetween(before: string, after: string): Change[] {
  const parts = diffArrays(before.split("\n"), after.split("\n"));
  const changes: Change[] = [];
  let at = 0;
  for (const [index, part] of parts.entries()) {
    const [previous, next] = [parts[index - 1], parts[index + 1]];
    // Where lines are replaced, the removed ones come directly before the added ones.
    if (part.added) {
      const removed = previous?.removed ? previous.value : [];
      changes.push({ at, added: part.count, removed });
    } else if (part.removed && !next?.added) {
      changes.push({ at, added: 0, removed: part.value });
    }
    if (!part.removed) at += part.count;
  }
  return changes;
}
