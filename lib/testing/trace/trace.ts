/**
 * Hashes the trace of a simulation, to detect whether two runs were identical.
 * Hashes must stay comparable between releases, so don't change the sizes and
 * constants in this file.
 */

/** Lines are buffered until they have this many UTF-16 code units. */
const BUFFER_LENGTH = 16_384;
/**
 * A full buffer is hashed in chunks of at most this many code units. Its last
 * line usually overshoots `BUFFER_LENGTH`, so a chunk has room to spare.
 */
const CHUNK_LENGTH = 2 * BUFFER_LENGTH;
/** UTF-8 needs at most this many bytes for a UTF-16 code unit. */
const MAX_BYTES_PER_UNIT = 3;
const WORD_BYTES = 4;

// The hash has two halves of 32 bits. Each mixes in a word by XOR, a
// multiplication and a shift. Their constants come from FNV-1a and MurmurHash2.
const LOW_SEED = 0x811c9dc5;
const LOW_FACTOR = 0x01000193;
const LOW_SHIFT = 15;
const HIGH_SEED = 0x9747b28c;
const HIGH_FACTOR = 0x5bd1e995;
const HIGH_SHIFT = 13;

/**
 * A stream of events, one JSON object per line. Each line is forwarded to an
 * optional sink and added to a running hash. The full trace is not stored.
 */
export class Trace {
  readonly #sink: ((line: string) => void) | undefined;
  readonly #encoder = new TextEncoder();
  readonly #bytes = new Uint8Array(MAX_BYTES_PER_UNIT * CHUNK_LENGTH);
  readonly #view = new DataView(this.#bytes.buffer);
  #lineCount = 0;
  /** The lines that have not been hashed yet. */
  #buffer = "";
  #lowHash = LOW_SEED;
  #highHash = HIGH_SEED;

  /** @param sink Called with each line, without a newline. */
  constructor(sink?: (line: string) => void) {
    this.#sink = sink;
  }

  /** The number of lines, which is also the number of the next event. */
  get lineCount(): number {
    return this.#lineCount;
  }

  /**
   * Ends the trace, and returns a non-cryptographic hash of all lines as 16 hex
   * digits.
   */
  finish(): string {
    this.#flush();
    return toHex(this.#highHash) + toHex(this.#lowHash);
  }

  /**
   * Adds an event.
   *
   * @param line The event as JSON.
   */
  add(line: string): void {
    this.#lineCount++;
    this.#sink?.(line);
    this.#buffer += line + "\n";
    if (this.#buffer.length >= BUFFER_LENGTH) this.#flush();
  }

  #flush(): void {
    for (let i = 0; i < this.#buffer.length; i += CHUNK_LENGTH) {
      this.#hashChunk(this.#buffer.slice(i, i + CHUNK_LENGTH));
    }
    this.#buffer = "";
  }

  #hashChunk(chunk: string): void {
    const { written } = this.#encoder.encodeInto(chunk, this.#bytes);
    // Zero-pad the last word, which may still hold an earlier chunk's bytes.
    this.#bytes.fill(0, written, written + WORD_BYTES);
    // Mix in the length, so that padding differs from real zero bytes.
    let low = this.#lowHash ^ written;
    let high = this.#highHash;
    for (let i = 0; i < written; i += WORD_BYTES) {
      const word = this.#view.getUint32(i, /* littleEndian */ true);
      low = Math.imul(low ^ word, LOW_FACTOR);
      low ^= low >>> LOW_SHIFT;
      high = Math.imul(high ^ word, HIGH_FACTOR);
      high ^= high >>> HIGH_SHIFT;
    }
    this.#lowHash = low;
    this.#highHash = high;
  }
}

/** Formats 32 bits as an unsigned number of 8 hex digits. */
function toHex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, "0");
}
