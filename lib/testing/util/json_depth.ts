/**
 * Limits the nesting depth of JSON. Gyre compares and prints values recursively, so
 * unlimited nesting could overflow the stack.
 */
import { JSON_STRING } from "../../util/exact_json.ts";

/** The maximum nesting depth. A message's envelope and body use two of the levels. */
export const MAX_DEPTH = 1000;
/** Describes JSON that exceeds the limit, for use in error messages. */
export const TOO_DEEP_DESCRIPTION: string =
  `JSON that is nested more than ${MAX_DEPTH} levels deep`;

/** Matches a string literal (possibly unterminated), a bracket or a brace. */
const TOKEN = new RegExp(String.raw`${JSON_STRING.source}|[[\]{}]`, "g");

/**
 * Whether JSON is nested deeper than {@linkcode MAX_DEPTH}. The JSON need not be
 * valid.
 */
export function isTooDeep(json: string): boolean {
  // Fast path: nearly all messages have too few characters or opening brackets to
  // exceed the limit.
  if (json.length <= MAX_DEPTH) return false;
  const openerCount = countUpToLimit(json, "[") + countUpToLimit(json, "{");
  if (openerCount <= MAX_DEPTH) return false;
  let depth = 0;
  for (const [token] of json.matchAll(TOKEN)) {
    if (token === "[" || token === "{") depth++;
    if (token === "]" || token === "}") depth--;
    if (depth > MAX_DEPTH) return true;
  }
  return false;
}

/** Counts the occurrences of a character, stopping at `MAX_DEPTH + 1`. */
function countUpToLimit(text: string, character: string): number {
  let count = 0;
  let index = text.indexOf(character);
  while (index !== -1 && count <= MAX_DEPTH) {
    count++;
    index = text.indexOf(character, index + 1);
  }
  return count;
}
