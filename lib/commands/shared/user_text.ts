/**
 * Reads a file that a user has saved with an editor. The npm package has this
 * file as a bundle, so that it needs no other package.
 */
import { readFileSync } from "node:fs";
// The specifier is complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore no-import-prefix
import { legacyHookDecode } from "npm:@exodus/bytes@1.16.0/encoding-lite.js";

/**
 * Returns a file's text. It is UTF-8, unless a byte order mark says UTF-16. Bytes
 * that can't be decoded become U+FFFD.
 *
 * @throws {Error} The file can't be read, or has another encoding.
 */
export function readUserText(path: string): string {
  const text = legacyHookDecode(readFileSync(path));
  if (text.slice(0, 2).includes("\0")) {
    throw new Error(
      "it has zero bytes, like UTF-16 without a byte order mark. Save the file as UTF-8",
    );
  }
  return text;
}
