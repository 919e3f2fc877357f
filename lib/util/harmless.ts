/** Keeps text from nodes and file names from controlling a terminal. */
import { unicodeEscape } from "./unicode_escape.ts";

/** Matches colours, and the first half of a line break on Windows. */
// deno-lint-ignore no-control-regex
const DROPPED = /\x1b\[[\d;:]*m|\r(?=\n)/g;
/** Matches control characters except tabs and line breaks, and characters that reorder text. */
// deno-lint-ignore no-control-regex
const ESCAPED = /[\0-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

/**
 * Removes colours, and spells out other control characters, as in `\u001b`.
 * The output of `JSON.stringify` keeps its meaning.
 */
export function harmless(text: string): string {
  return text.replace(DROPPED, "").replace(ESCAPED, unicodeEscape);
}
