/** Suggestions for misspelt names. */

/** The number of characters that a name needs for each tolerated edit. */
const CHARS_PER_EDIT = 3;

/**
 * Returns a suffix for an error message that suggests the closest known name, such
 * as ": did you mean --aim?". Returns "" if no name is similar.
 *
 * @param given The unknown name.
 * @param known The known names, as they should be shown.
 */
export function didYouMean(given: string, known: readonly string[]): string {
  const name = closestName(given, known);
  return name === undefined ? "" : `: did you mean ${name}?`;
}

/**
 * Returns the known name that is closest to `given`. A unique prefix match wins.
 * Otherwise, the name with the smallest edit distance is chosen, provided that the
 * distance is at most a third of the length of `given`. The earlier name wins a
 * tie. Case and punctuation are ignored.
 *
 * @param given The unknown name.
 * @param known The known names.
 * @returns `undefined` if none is similar.
 */
export function closestName(
  given: string,
  known: readonly string[],
): string | undefined {
  const name = normalizeName(given);
  if (name === "") return undefined; // it would be a prefix of every name
  const completions = known.filter((other) =>
    normalizeName(other).startsWith(name)
  );
  return completions.length === 1
    ? completions[0]
    : closestByEditDistance(name, known);
}

function normalizeName(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
}

function closestByEditDistance(
  name: string,
  known: readonly string[],
): string | undefined {
  let maxDistance = Math.floor(name.length / CHARS_PER_EDIT);
  let best: string | undefined;
  for (const candidate of known) {
    const other = normalizeName(candidate);
    // The difference in length is a lower bound on the distance. Checking it first
    // avoids building a large table for a very long input.
    if (name.length - other.length > maxDistance) continue;
    const distance = editDistance(name, other);
    if (distance > maxDistance) continue;
    best = candidate;
    maxDistance = distance - 1; // a later name must be closer
  }
  return best;
}

/**
 * Returns the optimal string alignment distance: the number of insertions,
 * deletions, replacements and adjacent swaps that turn `a` into `b`. Cell `j` of
 * row `i` holds the distance between the first `i` characters of `a` and the first
 * `j` characters of `b`.
 */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  // Cells outside the table cost `Infinity`, so they are never chosen.
  const distanceAt = (i: number, j: number) => rows[i]?.[j] ?? Infinity;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1];
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const deletion = distanceAt(i - 1, j) + 1;
      const insertion = distanceAt(i, j - 1) + 1;
      const replacement = distanceAt(i - 1, j - 1) + (isSame ? 0 : 1);
      const swap = isSwap ? distanceAt(i - 2, j - 2) + 1 : Infinity;
      row.push(Math.min(deletion, insertion, replacement, swap));
    }
  }
  return distanceAt(a.length, b.length);
}
