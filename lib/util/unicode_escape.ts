/** Returns a character's code point in hexadecimal, with at least four digits. */
export function hexCode(character: string): string {
  const codePoint = character.codePointAt(0);
  if (codePoint === undefined) {
    throw new RangeError("Cannot get the code point of an empty string");
  }
  return codePoint.toString(16).padStart(4, "0");
}

/** Returns the Unicode escape sequence for a character up to U+FFFF, such as `\u001b`. */
export function unicodeEscape(character: string): string {
  return `\\u${hexCode(character)}`;
}
