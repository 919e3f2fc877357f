/** Reads a file that a user has saved with an editor. */
import { readFileSync } from "node:fs";
// The specifier is complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore no-import-prefix
import { legacyHookDecode } from "npm:@exodus/bytes@1.16.0/encoding-lite.js";

/**
 * Returns a file's text. The file is in UTF-8, unless its byte order mark names
 * UTF-16. Bytes that can't be decoded become U+FFFD.
 *
 * @throws The file can't be read, or has zero bytes in its text.
 */
export function readUserText(path: string): string {
  const text = legacyHookDecode(readFileSync(path));
  if (text.includes("\0")) {
    throw new Error(
      "it has zero bytes, so it may be UTF-16 without a byte order mark. Save it as UTF-8",
    );
  }
  return text;
}
