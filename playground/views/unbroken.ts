/** Controls where the browser may break texts into lines. */

const NO_BREAK_SPACE = "\u00a0";
const WORD_JOINER = "\u2060";
/** Matches a comma before a JSON string. It also matches strings, to skip their contents. */
const STRING_OR_COMMA = /"(?:\\.|[^"\\])*"|,(?=")/g;

/**
 * Adds a space after each comma between JSON fields, so that lines break there
 * rather than inside words.
 */
export function withBreakableFields(json: string): string {
  return json.replace(STRING_OR_COMMA, (match) => match === "," ? ", " : match);
}

/**
 * Prevents line breaks between a number and its unit, as in "400 ms", and
 * within a store's name, such as "lin-kv".
 */
export function unbroken(text: string): string {
  return text
    .replace(/(\d) (?=m?s\b)/g, `$1${NO_BREAK_SPACE}`)
    .replaceAll("-kv", `-${WORD_JOINER}kv`);
}
