/** Decodes the input, and drops lines that `TextLineStream` must not see. */

/** The size of a read: one byte more than a pipe holds, so that a smaller read has emptied the pipe. */
export const READ_BYTES = 65_537;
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
  #buffer = new Uint8Array(2 * READ_BYTES);
  /** Length of the unfinished line in bytes. */
  #kept = 0;
  /** The bytes up to the next newline belong to a line that is too long. */
  #skipping = false;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  readonly #strictDecoder = new TextDecoder("utf-8", {
    fatal: true,
    ignoreBOM: true,
  });
  /** A line has been read. A BOM is skipped only before the first line. */
  #started = false;

  constructor(options: InputDecoderOptions) {
    this.#options = options;
  }

  /** The place for the bytes of the next read. */
  get room(): Uint8Array {
    return this.#buffer.subarray(this.#kept, this.#kept + READ_BYTES);
  }

  /** Takes `count` bytes that were read into `room`. Returns the text up to the last newline, and keeps the rest. */
  take(count: number): string {
    const end = this.#kept + count;
    const rest = this.#endOfLines(end);
    if (rest === this.#kept) { // no newline
      this.#keep(0, end);
      return "";
    }
    const start = this.#skipping ? this.#buffer.indexOf(NEWLINE) + 1 : 0;
    this.#skipping = false;
    const text = this.#decode(this.#buffer.subarray(start, rest));
    this.#keep(rest, end);
    return text;
  }

  /** Returns the end of the last line completed by a read that ended at `end`; its start if there is none. */
  #endOfLines(end: number): number {
    if (this.#buffer[end - 1] === NEWLINE) return end; // usually
    const fresh = this.#buffer.subarray(this.#kept, end);
    return this.#kept + fresh.lastIndexOf(NEWLINE) + 1;
  }

  /** Keeps an unfinished line for the next read, unless it is already too long. */
  #keep(start: number, end: number): void {
    this.#kept = this.#skipping ? 0 : end - start;
    if (this.#kept > this.#options.maxLineBytes) {
      this.#skipping = true;
      this.#kept = 0;
      this.#skipTooLong(this.#buffer.subarray(start, end));
    }
    // Double the buffer if the next read does not fit; shrink it again after a long line.
    let size = this.#buffer.length;
    if (this.#kept + READ_BYTES > size) size *= 2;
    else if (this.#kept <= READ_BYTES) size = 2 * READ_BYTES;
    if (size === this.#buffer.length) {
      if (start > 0 && this.#kept > 0) this.#buffer.copyWithin(0, start, end);
    } else {
      const line = this.#buffer.subarray(start, start + this.#kept);
      this.#buffer = new Uint8Array(size);
      this.#buffer.set(line);
    }
  }

  /** Returns the text that is left at the end of the input. */
  end(): string {
    return this.#decode(this.#buffer.subarray(0, this.#kept));
  }

  /** Decodes whole lines. Skips lines that are too long or not UTF-8. */
  #decode(bytes: Uint8Array): string {
    if (!this.#started && BOM.every((byte, at) => bytes[at] === byte)) {
      bytes = bytes.subarray(BOM.length);
    }
    this.#started = true;
    if (bytes.length - 1 <= this.#options.maxLineBytes) {
      const text = this.#decoder.decode(bytes);
      if (!text.includes("\ufffd")) return text; // all of it is UTF-8
    }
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
    this.#started = true;
    this.#options.skipped(this.#decoder.decode(line.subarray(0, 100)), reason);
  }
}
