/** Hashes the states of a search, which takes less memory than keeping them. */

const FNV_OFFSET_BASIS = 0x811c9dc5;
const FNV_PRIME = 0x01000193;
const MURMUR_SEED = 0x9747b28c;
const MURMUR_MULTIPLIER = 0x5bd1e995;

/**
 * Hashes a text to 53 bits, the most that a number holds exactly. It combines two
 * multiplicative hashes of 32 bits, and is not cryptographic.
 */
export function hashState(text: string): number {
  let low = FNV_OFFSET_BASIS;
  let high = MURMUR_SEED;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    // A product carries changes only to higher bits. The shifts bring them back down.
    low = Math.imul(low ^ unit, FNV_PRIME);
    low ^= low >>> 15;
    high = Math.imul(high ^ unit, MURMUR_MULTIPLIER);
    high ^= high >>> 13;
  }
  const upper21Bits = high >>> 11;
  return upper21Bits * 2 ** 32 + (low >>> 0);
}
