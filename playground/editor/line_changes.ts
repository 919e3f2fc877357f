/** Compares two texts line by line. */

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
  const [oldLines, newLines] = [before.split("\n"), after.split("\n")];
  const common = countCommonLines(oldLines, newLines);
  const changes: Change[] = [];
  let [oldAt, newAt] = [0, 0];
  // Each round passes over one change, and the equal line after it.
  while (oldAt < oldLines.length || newAt < newLines.length) {
    const [oldStart, newStart] = [oldAt, newAt];
    // Skip lines until both texts agree again, always in the text where that
    // leaves the most lines in common. This also stops at the end of both
    // texts, where both lines are `undefined`.
    while (oldLines[oldAt] !== newLines[newAt]) {
      const isRemoved = oldAt < oldLines.length &&
        common(oldAt + 1, newAt) >= common(oldAt, newAt + 1);
      if (isRemoved) oldAt++;
      else newAt++;
    }
    if (oldAt > oldStart || newAt > newStart) {
      const removed = oldLines.slice(oldStart, oldAt);
      changes.push({ at: newStart, added: newAt - newStart, removed });
    }
    oldAt++;
    newAt++;
  }
  return changes;
}

/**
 * Returns a function that gives the length of the longest common subsequence of
 * `oldLines.slice(oldAt)` and `newLines.slice(newAt)`. All results are computed
 * in advance, by dynamic programming.
 */
function countCommonLines(
  oldLines: readonly string[],
  newLines: readonly string[],
): (oldAt: number, newAt: number) => number {
  const width = newLines.length;
  const table = new Uint16Array(oldLines.length * width);
  const common = (oldAt: number, newAt: number) =>
    newAt < width ? table[oldAt * width + newAt] ?? 0 : 0;
  for (let oldAt = oldLines.length - 1; oldAt >= 0; oldAt--) {
    for (let newAt = width - 1; newAt >= 0; newAt--) {
      table[oldAt * width + newAt] = oldLines[oldAt] === newLines[newAt]
        ? common(oldAt + 1, newAt + 1) + 1
        : Math.max(common(oldAt + 1, newAt), common(oldAt, newAt + 1));
    }
  }
  return common;
}
