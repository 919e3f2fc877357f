/** Makes untrusted text safe to print. */
import { stripVTControlCharacters } from "node:util";

/**
 * Removes escape sequences, and replaces other control characters with spaces,
 * so that a node's output can't manipulate the terminal.
 */
export function plainText(text: string): string {
  return /\p{Cc}/u.test(text)
    ? stripVTControlCharacters(text).replace(/\p{Cc}/gu, " ")
    : text;
}
