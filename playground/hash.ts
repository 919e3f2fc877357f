/**
 * Returns a short hash of a text, in base 36. It uses the formula of Java's
 * `String.hashCode`, on code points. The formula must never change, because
 * saved code is stored under names that contain these hashes.
 */
export function shortHash(text: string): string {
  let hash = 0;
  for (const char of text) {
    hash = (Math.imul(hash, 31) + char.codePointAt(0)!) | 0;
  }
  return (hash >>> 0).toString(36);
}
