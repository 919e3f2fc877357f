/** Suggestions for misspelt names. */

/**
 * Returns the end of an error message about an unknown name, with the most similar
 * known name: `: did you mean --aim?`. Empty if none is similar.
 *
 * @param given The unknown name.
 * @param known The known names, as they should be shown.
 */
export function didYouMean(given: string, known: readonly string[]): string {
  const name = closestName(given, known);
  return name === undefined ? "" : `: did you mean ${name}?`;
}

/**
 * Returns the known name that is most similar to an unknown one: it begins with the
 * unknown name, or differs by at most a third of its characters. Case, dashes and
 * underscores are ignored.
 *
 * @param given The unknown name.
 * @param known The known names.
 * @returns `undefined` if none is similar.
 */
export function closestName(
  given: string,
  known: readonly string[],
): string | undefined {
  const name = simplify(given);
  if (name === "") return undefined;
  const completions = known.filter((other) => simplify(other).startsWith(name));
  return completions.length === 1 ? completions[0] : mostSimilar(name, known);
}

function simplify(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
}

function mostSimilar(
  name: string,
  known: readonly string[],
): string | undefined {
  let maxDistance = Math.floor(name.length / 3);
  let best: string | undefined;
  for (const candidate of known) {
    const other = simplify(candidate);
    // This also spares a very long input the table of distances.
    if (name.length - other.length > maxDistance) continue;
    const distance = editDistance(name, other);
    if (distance > maxDistance) continue;
    best = candidate;
    maxDistance = distance - 1; // a later name must be closer
  }
  return best;
}

/**
 * Returns the number of characters that are missing, added, replaced or swapped with
 * the next ("optimal string alignment"). Cell `j` of row `i` is the distance between
 * the first `i` characters of `a` and the first `j` of `b`.
 */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  // No sequence of edits starts outside the table.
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
