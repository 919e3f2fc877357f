/** Decodes the input, and skips lines that are too long or not UTF-8. */
import { ReplyFinder, SkippedLineError } from "../rpc/reply_finder.ts";

/**
 * The number of bytes that each read asks for. It is one more than a pipe
 * holds, so a read that returns fewer bytes has emptied the pipe.
 */
export const READ_BYTES = 65_537;
/** The buffer's usual size: room for an unfinished line, and for the next read. */
const BUFFER_BYTES = 2 * READ_BYTES;
/** Only this many bytes from the start of a skipped line are reported. */
const REPORTED_BYTES = 100;
const NEWLINE = 10;
/** The lenient decoder emits this character for bytes that are not UTF-8. */
const REPLACEMENT_CHARACTER = "\ufffd";
/** A byte order mark, in UTF-8. */
const BOM = [0xef, 0xbb, 0xbf];

/** Options of an {@linkcode InputDecoder}. */
export interface InputDecoderOptions {
  maxLineBytes: number;
  /** Called at the end of each skipped line, with its first characters. */
  onSkipped: (prefix: string, error: SkippedLineError) => void;
}

/** A line that is being skipped. */
interface SkippedLine {
  prefix: string;
  reason: string;
  /** Gets all bytes of the line, because a reply's id may be at its end. */
  replyFinder: ReplyFinder;
}

/**
 * Turns bytes into text for `TextLineStream`, which splits the text into lines.
 * That stream has no length limit and never sees the raw bytes, so this class
 * skips lines that are too long or not UTF-8. An unfinished line is held back
 * until it is complete and can be checked.
 */
export class InputDecoder {
  readonly #options: InputDecoderOptions;
  /** Starts with the unfinished line; the rest is free for the next read. */
  #buffer = new Uint8Array(BUFFER_BYTES);
  #unfinishedLength = 0;
  /** Set while the bytes up to the next newline belong to a line that is too long. */
  #tooLong: SkippedLine | undefined;
  // Despite its name, `ignoreBOM` keeps a BOM in the text. `#decode` removes the first.
  readonly #lenientDecoder = new TextDecoder("utf-8", { ignoreBOM: true });
  readonly #strictDecoder = new TextDecoder("utf-8", {
    fatal: true,
    ignoreBOM: true,
  });
  /** A BOM is skipped only before the first line. */
  #hasSeenLine = false;

  constructor(options: InputDecoderOptions) {
    this.#options = options;
  }

  /** The free part of the buffer, which the next read should fill. */
  get readBuffer(): Uint8Array {
    return this.#buffer.subarray(
      this.#unfinishedLength,
      this.#unfinishedLength + READ_BYTES,
    );
  }

  /**
   * Consumes `byteCount` bytes that were read into `readBuffer`. Returns the text
   * up to the last newline, and keeps the unfinished line for the next call.
   */
  decodeRead(byteCount: number): string {
    const end = this.#unfinishedLength + byteCount;
    const linesEnd = this.#findEndOfLines(end);
    if (linesEnd === undefined) {
      this.#keepUnfinishedLine(0, end);
      return "";
    }
    const start = this.#tooLong ? this.#buffer.indexOf(NEWLINE) + 1 : 0;
    this.#finishTooLong(start);
    const text = this.#decode(this.#buffer.subarray(start, linesEnd));
    this.#keepUnfinishedLine(linesEnd, end);
    return text;
  }

  /** Returns the position after the latest read's last newline, if it has one. */
  #findEndOfLines(end: number): number | undefined {
    if (this.#buffer[end - 1] === NEWLINE) return end; // fast path
    const newBytes = this.#buffer.subarray(this.#unfinishedLength, end);
    const lastNewline = newBytes.lastIndexOf(NEWLINE);
    if (lastNewline === -1) return undefined;
    return this.#unfinishedLength + lastNewline + 1;
  }

  /** Keeps an unfinished line for the next read, unless it is already too long. */
  #keepUnfinishedLine(start: number, end: number): void {
    if (this.#tooLong) {
      this.#tooLong.replyFinder.add(this.#buffer.subarray(start, end));
    } else if (end - start > this.#options.maxLineBytes) {
      const line = this.#buffer.subarray(start, end);
      this.#tooLong = this.#startSkipping(line, this.#tooLongReason);
    }
    this.#unfinishedLength = this.#tooLong ? 0 : end - start;
    this.#compactAndResizeBuffer(start, end);
  }

  /** Reports the line that is too long, if there is one. It ends before `end`. */
  #finishTooLong(end: number): void {
    const line = this.#tooLong;
    if (line === undefined) return;
    this.#tooLong = undefined;
    line.replyFinder.add(this.#buffer.subarray(0, end));
    this.#report(line);
  }

  #compactAndResizeBuffer(start: number, end: number): void {
    const size = this.#chooseBufferSize();
    if (size !== this.#buffer.length) {
      const line = this.#buffer.subarray(start, start + this.#unfinishedLength);
      this.#buffer = new Uint8Array(size);
      this.#buffer.set(line);
    } else if (start > 0 && this.#unfinishedLength > 0) {
      this.#buffer.copyWithin(0, start, end);
    }
  }

  /**
   * The buffer doubles if the next read doesn't fit, and shrinks again after a
   * long line.
   */
  #chooseBufferSize(): number {
    const needed = this.#unfinishedLength + READ_BYTES;
    if (needed <= BUFFER_BYTES) return BUFFER_BYTES;
    const { length } = this.#buffer;
    return needed > length ? 2 * length : length;
  }

  /** Returns the text that is left at the end of the input. */
  end(): string {
    this.#finishTooLong(0);
    return this.#decode(this.#buffer.subarray(0, this.#unfinishedLength));
  }

  /** Decodes whole lines. Skips lines that are too long or not UTF-8. */
  #decode(input: Uint8Array): string {
    const bytes = this.#hasSeenLine ? input : stripBom(input);
    this.#hasSeenLine = true;
    // Fast path: decode all lines at once. An unfinished last line has no newline,
    // but `#keepUnfinishedLine` has already checked its length.
    const maxPossibleLineBytes = bytes.length - 1; // without its newline
    if (maxPossibleLineBytes <= this.#options.maxLineBytes) {
      const text = this.#lenientDecoder.decode(bytes);
      // Valid input may contain this character too, so the slow path decides.
      if (!text.includes(REPLACEMENT_CHARACTER)) return text;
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
        this.#report(this.#startSkipping(line, this.#tooLongReason));
        continue;
      }
      try {
        text += this.#strictDecoder.decode(line) + "\n";
      } catch {
        this.#report(this.#startSkipping(line, "not UTF-8"));
      }
    }
    return text;
  }

  get #tooLongReason(): string {
    return `longer than ${this.#options.maxLineBytes} bytes`;
  }

  /** @param bytes The line, or as much of it as has been read. */
  #startSkipping(bytes: Uint8Array, reason: string): SkippedLine {
    this.#hasSeenLine = true;
    const prefix = this.#lenientDecoder.decode(
      bytes.subarray(0, REPORTED_BYTES),
    );
    const replyFinder = new ReplyFinder();
    replyFinder.add(bytes);
    return { prefix, reason, replyFinder };
  }

  #report({ prefix, reason, replyFinder }: SkippedLine): void {
    const error = new SkippedLineError(reason, replyFinder.address);
    this.#options.onSkipped(prefix, error);
  }
}

function stripBom(bytes: Uint8Array): Uint8Array {
  const hasBom = BOM.every((byte, at) => bytes[at] === byte);
  return hasBom ? bytes.subarray(BOM.length) : bytes;
}
