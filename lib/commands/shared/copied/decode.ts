/** Decodes a file that an editor has saved as UTF-8 or, as on Windows, as UTF-16. */

/** Returns the text without its byte order mark. Bytes that can't be decoded become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(detectEncoding(bytes)).decode(bytes);
}

/**
 * Reads the byte order mark. Without one, a zero byte shows UTF-16, because the text
 * starts with an ASCII character.
 */
function detectEncoding([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  if (first === 0) return "utf-16be";
  return second === 0 ? "utf-16le" : "utf-8";
}
