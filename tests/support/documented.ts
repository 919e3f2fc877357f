import { assert } from "@std/assert";
import { readFromRoot } from "./root.ts";

/** Returns the code block of a documentation page that begins with `start`. */
export function documented(path: string, start: string): string {
  const text = readFromRoot(path);
  const blocks = text.matchAll(/^```ts(?: ignore)?\n(.*?)^```$/gms);
  const block = Array.from(blocks, ([, code]) => code!)
    .find((code) => code.startsWith(start));
  assert(block !== undefined, `${path} has no ${start}`);
  return block;
}
