/** The values of `--env`, which a report must not show in any spelling. */

/** The text in place of a value. */
export const HIDDEN = "[hidden]";
/** A shorter value, such as "1" or "true", occurs by chance. It is hidden only after its variable's name. */
const MIN_LENGTH = 6;
/** The further characters that Python and Go escape in JSON. */
const ESCAPED = [/[^ -~]/g, /[<>&]/g];

/**
 * Returns the spellings of a value that count wherever they occur. A node may
 * log a value as JSON, and a report's data is JSON again.
 */
export function spellingsOf(value: string): string[] {
  if (value.length < MIN_LENGTH) return [];
  const json = inJson(value);
  const escape = (char: string) =>
    `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  const logged = [json, ...ESCAPED.map((chars) => json.replace(chars, escape))];
  return [value, ...logged, ...logged.map(inJson)];
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
