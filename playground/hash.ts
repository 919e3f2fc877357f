/** Returns a short hash of a text. It must never change, because old links are recognized by it. */
export function shortHash(text: string): string {
  let hash = 0;
  for (const char of text) {
    hash = (Math.imul(hash, 31) + char.codePointAt(0)!) | 0;
  }
  return (hash >>> 0).toString(36);
}
