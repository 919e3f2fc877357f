/**
 * Helps to redact secrets from reports. Values passed with `--env` are treated as
 * secrets, and must not appear either verbatim or escaped.
 */
import { unicodeEscape } from "./unicode_escape.ts";

/** The placeholder that replaces a redacted secret. */
export const HIDDEN = "[hidden]";
/**
 * Shorter values, such as "1" or "true", are likely to occur in unrelated text.
 * They are redacted only where they follow their variable's name.
 */
const MIN_SECRET_LENGTH = 6;
/**
 * The characters that Python's JSON encoder escapes in addition to the required
 * ones.
 */
const ESCAPED_BY_PYTHON = /[^ -~]/g;
/** The HTML characters that Go's JSON encoder escapes. */
const ESCAPED_BY_GO = /[<>&]/g;

/**
 * Returns the forms in which a secret may appear: verbatim, escaped once (a node
 * logs it as JSON), and escaped twice (a report embeds that log in JSON). Returns
 * an empty array for values shorter than {@linkcode MIN_SECRET_LENGTH}.
 */
export function listSpellings(value: string): string[] {
  if (value.length < MIN_SECRET_LENGTH) return [];
  const json = escapeForJson(value);
  const escapedOnce = [
    json,
    json.replace(ESCAPED_BY_PYTHON, unicodeEscape),
    json.replace(ESCAPED_BY_GO, unicodeEscape),
  ];
  return [value, ...escapedOnce, ...escapedOnce.map(escapeForJson)];
}

/** Returns a text as a JSON string, without the quotes. */
function escapeForJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
