/** Decides where texts may be broken into lines. */

const NO_BREAK_SPACE = "\u00a0";
const WORD_JOINER = "\u2060";

/** Lets JSON be broken between its fields, instead of inside words. */
export function withBreakableFields(json: string): string {
  return json.replaceAll(',"', ', "');
}

/** Keeps each time in a text on one line with its unit, and the name of each store in one piece. */
export function unbroken(text: string): string {
  return text
    .replace(/(\d) (?=m?s\b)/g, `$1${NO_BREAK_SPACE}`)
    .replaceAll("-kv", `-${WORD_JOINER}kv`);
}
