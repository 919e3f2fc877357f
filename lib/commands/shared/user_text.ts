/**
 * Reads a file that a user has saved with an editor. The npm package has this
 * file as a bundle, so that it needs no other package.
 */
import { readFileSync } from "node:fs";
// The specifier is complete, because projects that link to Gyre don't have its import map.
// deno-lint-ignore no-import-prefix
import { legacyHookDecode } from "npm:@exodus/bytes@1.16.0/encoding-lite.js";

/**
 * Returns a file's text, in the encoding that its byte order mark names. Bytes
 * that can't be decoded become U+FFFD.
 */
export function readUserText(path: string): string {
  const bytes = readFileSync(path);
  // Without a mark, a zero byte shows UTF-16, because these files start with ASCII.
  const unmarked = ["utf-16be", "utf-16le"].find((_, at) => bytes[at] === 0);
  return legacyHookDecode(bytes, unmarked);
}
