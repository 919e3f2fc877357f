/**
 * The CRC-32 of zlib. `node:zlib` has it too, but a `Replica` also runs in browsers.
 */

const POLYNOMIAL = 0xedb88320;

/** The remainder of each byte. */
const TABLE: Int32Array = Int32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit++) {
    remainder = (remainder >>> 1) ^ (remainder & 1 ? POLYNOMIAL : 0);
  }
  return remainder;
});

const encoder = new TextEncoder();

/**
 * Returns the checksum of a text in UTF-8.
 *
 * @param previous The checksum of the preceding text, to continue from.
 */
export function crc32(text: string, previous: number = 0): number {
  const bytes = encoder.encode(text);
  let crc = ~previous;
  for (let i = 0; i < bytes.length; i++) {
    crc = TABLE[(crc ^ bytes[i]!) & 0xff]! ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}
