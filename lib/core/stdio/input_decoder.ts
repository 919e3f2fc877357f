/** Decodes the input, and drops lines that `TextLineStream` must not see. */

/** The size of a read: one byte more than a pipe holds, so that a smaller read has emptied the pipe. */
export const READ_BYTES = 65_537;
/** The buffer's usual size: room for an unfinished line, and for the next read. */
const BUFFER_BYTES = 2 * READ_BYTES;
/** The number of a skipped line's bytes that are reported. */
const REPORTED_BYTES = 100;
const NEWLINE = 10;
/** A byte order mark, in UTF-8. */
const BOM = [0xef, 0xbb, 0xbf];

/** Options of an {@linkcode InputDecoder}. */
export interface InputDecoderOptions {
  maxLineBytes: number;
  /** Called for each skipped line, with its start. */
  skipped: (start: string, reason: string) => void;
}

/**
 * Turns bytes into text for `TextLineStream`, which splits it into lines. That
 * stream has no limit and sees no bytes, so this class drops lines that are too
 * long or not UTF-8. It holds back an unfinished line, which may still become one.
 */
export class InputDecoder {
  readonly #options: InputDecoderOptions;
  /** Starts with the unfinished line; the rest is free for the next read. */
  #buffer = new Uint8Array(BUFFER_BYTES);
  /** Length of the unfinished line in bytes. */
  #keptBytes = 0;
  /** Whether the bytes up to the next newline belong to a line that is too long. */
  #isSkipping = false;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  readonly #strictDecoder = new TextDecoder("utf-8", {
    fatal: true,
    ignoreBOM: true,
  });
  /** Whether a line has been read. A BOM is skipped only before the first line. */
  #hasStarted = false;

  constructor(options: InputDecoderOptions) {
    this.#options = options;
  }

  /** The place for the bytes of the next read. */
  get room(): Uint8Array {
    return this.#buffer.subarray(this.#keptBytes, this.#keptBytes + READ_BYTES);
  }

  /** Takes `count` bytes that were read into `room`. Returns the text up to the last newline, and keeps the rest. */
  take(count: number): string {
    const end = this.#keptBytes + count;
    const rest = this.#endOfLines(end);
    if (rest === this.#keptBytes) { // no newline
      this.#keep(0, end);
      return "";
    }
    const start = this.#isSkipping ? this.#buffer.indexOf(NEWLINE) + 1 : 0;
    this.#isSkipping = false;
    const text = this.#decode(this.#buffer.subarray(start, rest));
    this.#keep(rest, end);
    return text;
  }

  /** Returns the position after the latest read's last newline, or the read's start if it has none. */
  #endOfLines(end: number): number {
    if (this.#buffer[end - 1] === NEWLINE) return end; // usually
    const fresh = this.#buffer.subarray(this.#keptBytes, end);
    return this.#keptBytes + fresh.lastIndexOf(NEWLINE) + 1;
  }

  /** Keeps an unfinished line for the next read, unless it is already too long. */
  #keep(start: number, end: number): void {
    this.#keptBytes = this.#isSkipping ? 0 : end - start;
    if (this.#keptBytes > this.#options.maxLineBytes) {
      this.#isSkipping = true;
      this.#keptBytes = 0;
      this.#skipTooLong(this.#buffer.subarray(start, end));
    }
    const size = this.#chooseBufferSize();
    if (size !== this.#buffer.length) {
      const line = this.#buffer.subarray(start, start + this.#keptBytes);
      this.#buffer = new Uint8Array(size);
      this.#buffer.set(line);
    } else if (start > 0 && this.#keptBytes > 0) {
      this.#buffer.copyWithin(0, start, end);
    }
  }

  /** The buffer doubles if the next read doesn't fit, and shrinks again after a long line. */
  #chooseBufferSize(): number {
    const needed = this.#keptBytes + READ_BYTES;
    if (needed <= BUFFER_BYTES) return BUFFER_BYTES;
    const { length } = this.#buffer;
    return needed > length ? 2 * length : length;
  }

  /** Returns the text that is left at the end of the input. */
  end(): string {
    return this.#decode(this.#buffer.subarray(0, this.#keptBytes));
  }

  /** Decodes whole lines. Skips lines that are too long or not UTF-8. */
  #decode(bytes: Uint8Array): string {
    if (!this.#hasStarted && BOM.every((byte, at) => bytes[at] === byte)) {
      bytes = bytes.subarray(BOM.length);
    }
    this.#hasStarted = true;
    const longestPossibleLine = bytes.length - 1; // without its newline
    if (longestPossibleLine <= this.#options.maxLineBytes) {
      const text = this.#decoder.decode(bytes);
      if (!text.includes("\ufffd")) return text; // all of it is UTF-8
    }
    return this.#decodeLineByLine(bytes);
  }

  #decodeLineByLine(bytes: Uint8Array): string {
    let text = "";
    for (let start = 0; start < bytes.length;) {
      const newline = bytes.indexOf(NEWLINE, start);
      const end = newline === -1 ? bytes.length : newline;
      const line = bytes.subarray(start, end);
      start = end + 1;
      if (line.length > this.#options.maxLineBytes) {
        this.#skipTooLong(line);
        continue;
      }
      try {
        text += this.#strictDecoder.decode(line) + "\n";
      } catch {
        this.#skip(line, "not UTF-8");
      }
    }
    return text;
  }

  #skipTooLong(line: Uint8Array): void {
    this.#skip(line, `longer than ${this.#options.maxLineBytes} bytes`);
  }

  #skip(line: Uint8Array, reason: string): void {
    this.#hasStarted = true;
    const start = this.#decoder.decode(line.subarray(0, REPORTED_BYTES));
    this.#options.skipped(start, reason);
  }
}
