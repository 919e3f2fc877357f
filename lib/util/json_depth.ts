/** The limit on the nesting of JSON. Gyre compares and prints values by recursion. */

/** The largest number of lists and objects around a value. A message itself takes two. */
export const MAX_DEPTH = 1000;
/** Names such a text in error messages. */
export const TOO_DEEP: string =
  `JSON that is nested more than ${MAX_DEPTH} levels deep`;

/** Matches a string, which may be unfinished, or a bracket. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]/g;

/** Whether a text has more than {@linkcode MAX_DEPTH} open brackets outside its strings. */
export function isTooDeep(json: string): boolean {
  // These two tests are much faster, and decide nearly all messages.
  if (json.length <= MAX_DEPTH) return false;
  const openers = countUpToLimit(json, "[") + countUpToLimit(json, "{");
  if (openers <= MAX_DEPTH) return false;
  let depth = 0;
  for (const [token] of json.matchAll(TOKEN)) {
    if (token === "[" || token === "{") depth++;
    if (token === "]" || token === "}") depth--;
    if (depth > MAX_DEPTH) return true;
  }
  return false;
}

/** Counts a character, but stops once the count exceeds {@linkcode MAX_DEPTH}. */
function countUpToLimit(text: string, character: string): number {
  let count = 0;
  let at = text.indexOf(character);
  while (at !== -1 && count <= MAX_DEPTH) {
    count++;
    at = text.indexOf(character, at + 1);
  }
  return count;
}
