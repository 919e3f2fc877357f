/**
 * Encodes the lines of a simulated stdin, with the oddities that real input may
 * have.
 */
import type { Random } from "../../../util/random.ts";
import type { Envelope } from "./envelope.ts";

/** The character that some programs put at the start of a stream of text. */
export const BYTE_ORDER_MARK = "\ufeff";
/** A byte that never occurs in UTF-8. */
const INVALID_BYTE = 0xff;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;

/**
 * Padding is disabled if the line length limit is above this size, because very
 * long lines slow the simulation down.
 */
const MAX_PADDED_BYTES = 100_000;

const PROBABILITIES = {
  /** All lines of the stream end with `\r\n`. */
  crlf: 0.2,
  /** A valid line is padded to exactly the length limit. */
  fullLength: 0.01,
  /** A garbled line starts with a byte order mark. */
  strayByteOrderMark: 0.2,
  /** A garbled line is not UTF-8. */
  invalidByte: 0.3,
  /** A garbled line is padded beyond the length limit. */
  tooLong: 0.3,
} as const;

/** The last line of a stream may be "unterminated": it has no line break. */
export type Termination = "terminated" | "unterminated";

const encoder = new TextEncoder();

/**
 * Encodes the lines of one stream. Valid lines stay valid, while lines that the
 * network has garbled may be damaged further.
 */
export class LineEncoder {
  readonly #random: Random;
  readonly #maxLineBytes: number;
  readonly #usesCrlf: boolean;
  /**
   * The first line gets no byte order mark and no padding, because the stream
   * may already start with such a mark.
   */
  #isFirstLine = true;

  constructor(random: Random, maxLineBytes: number) {
    this.#random = random;
    this.#maxLineBytes = maxLineBytes;
    this.#usesCrlf = random.chance(PROBABILITIES.crlf);
  }

  /**
   * Returns the bytes of a line up to its `\n`. The result includes the `\r`,
   * if there is one.
   */
  encode(envelope: Envelope, termination: Termination): Uint8Array {
    const content = envelope.garbled
      ? this.#damage(envelope.line)
      : encoder.encode(envelope.line);
    const endsWithCr = this.#usesCrlf && termination === "terminated";
    const isPadded = this.#decideToPad(envelope);
    this.#isFirstLine = false;
    if (!isPadded && !endsWithCr) return content;

    // Drawn even if the line is not padded, because known seeds depend on it.
    const paddedLength = this.#drawPaddedLength(envelope);
    const minLength = endsWithCr ? content.length + 1 : content.length;
    const length = isPadded ? Math.max(minLength, paddedLength) : minLength;
    const line = new Uint8Array(length).fill(SPACE);
    line.set(content);
    if (endsWithCr) line[length - 1] = CARRIAGE_RETURN;
    return line;
  }

  /** A valid line is padded exactly to the limit, and a garbled one beyond it. */
  #drawPaddedLength({ garbled }: Envelope): number {
    if (!garbled) return this.#maxLineBytes;
    const excessBytes = 1 + this.#random.int(this.#maxLineBytes);
    return this.#maxLineBytes + excessBytes;
  }

  #damage(line: string): Uint8Array {
    const random = this.#random;
    const hasByteOrderMark = !this.#isFirstLine &&
      random.chance(PROBABILITIES.strayByteOrderMark);
    const bytes = encoder.encode(
      hasByteOrderMark ? BYTE_ORDER_MARK + line : line,
    );
    if (random.chance(PROBABILITIES.invalidByte)) {
      bytes[random.int(bytes.length)] = INVALID_BYTE;
    }
    return bytes;
  }

  /** Decides whether to pad a line with spaces. */
  #decideToPad({ garbled }: Envelope): boolean {
    if (this.#isFirstLine || this.#maxLineBytes > MAX_PADDED_BYTES) {
      return false;
    }
    const { tooLong, fullLength } = PROBABILITIES;
    return this.#random.chance(garbled ? tooLong : fullLength);
  }
}
