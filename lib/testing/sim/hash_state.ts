/**
 * Hashes the states that a search visits, because hashes take less memory than
 * states.
 */

const FNV_OFFSET_BASIS = 0x811c9dc5;
const FNV_PRIME = 0x01000193;
const MURMUR_SEED = 0x9747b28c;
const MURMUR_MULTIPLIER = 0x5bd1e995;

/**
 * Hashes a string to 53 bits, the size of a safe integer. The hash combines two
 * 32-bit multiplicative hashes, and is not cryptographic.
 */
export function hashState(text: string): number {
  let low = FNV_OFFSET_BASIS;
  let high = MURMUR_SEED;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    // Multiplication only propagates changes upwards, so the shifts mix the
    // high bits back into the low bits.
    low = Math.imul(low ^ unit, FNV_PRIME);
    low ^= low >>> 15;
    high = Math.imul(high ^ unit, MURMUR_MULTIPLIER);
    high ^= high >>> 13;
  }
  const upper21Bits = high >>> 11;
  return upper21Bits * 2 ** 32 + (low >>> 0);
}
