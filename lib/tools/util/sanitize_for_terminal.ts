/** Sanitizes untrusted text, such as node output or file names, for a terminal. */
import { unicodeEscape } from "../../util/unicode_escape.ts";

/** Matches ANSI colour sequences, and the CR of a CRLF line ending. */
// deno-lint-ignore no-control-regex
const COLOUR_OR_CR = /\x1b\[[\d;:]*m|\r(?=\n)/g;
/**
 * Matches control characters other than tab and LF, and bidirectional text
 * controls.
 */
// deno-lint-ignore no-control-regex
const UNSAFE_CONTROL = /[\0-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

/**
 * Strips ANSI colours, converts CRLF to LF, and replaces unsafe control characters
 * with escapes such as `\u001b`. The escapes are valid in JSON strings, so
 * sanitized `JSON.stringify` output still parses to the same value.
 */
export function sanitizeForTerminal(text: string): string {
  return text.replace(COLOUR_OR_CR, "").replace(UNSAFE_CONTROL, unicodeEscape);
}
