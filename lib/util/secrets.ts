/** The values of `--env`, which a report must not show in any spelling. */
import { unicodeEscape } from "./unicode_escape.ts";

/** The text in place of a value. */
export const HIDDEN = "[hidden]";
/** A shorter value, such as "1" or "true", occurs by chance. It is hidden only after its variable's name. */
const MIN_LENGTH = 6;
/** The characters that Python's JSON encoder escapes, beyond those that it must. */
const ESCAPED_BY_PYTHON = /[^ -~]/g;
/** The same for Go's encoder. */
const ESCAPED_BY_GO = /[<>&]/g;

/**
 * Returns the spellings of a value that must be hidden wherever they occur. It may
 * be escaped twice: a node may log it as JSON, and a report embeds that log in JSON.
 */
export function listSpellings(value: string): string[] {
  if (value.length < MIN_LENGTH) return [];
  const json = escapeForJson(value);
  const logged = [
    json,
    json.replace(ESCAPED_BY_PYTHON, unicodeEscape),
    json.replace(ESCAPED_BY_GO, unicodeEscape),
  ];
  return [value, ...logged, ...logged.map(escapeForJson)];
}

/** Returns a text as a JSON string, without the quotes. */
function escapeForJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
