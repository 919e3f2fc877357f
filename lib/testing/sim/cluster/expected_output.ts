/**
 * Checks that a simulated process writes exactly the lines that its node has
 * sent.
 */
import type { Envelope } from "./envelope.ts";
import { type PipesWorld, quoteLine } from "./pipes_world.ts";

/**
 * A line that the node has sent, and that the process has not completely
 * written.
 */
interface UnwrittenLine {
  envelope: Envelope;
  /** The encoded line, including its line feed. */
  bytes: Uint8Array;
  /** The time after which the process may drop the line; `Infinity` for never. */
  expiresAtMs: number;
}

const encoder = new TextEncoder();
// `ignoreBOM` keeps a byte order mark in the text instead of stripping it.
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Mirrors the output buffer of a process, and compares it with the bytes on
 * stdout.
 */
export class ExpectedOutput {
  readonly #world: PipesWorld;
  readonly #maxChars: number;
  #lines: UnwrittenLine[] = [];
  /** The number of bytes of the first line that have been written. */
  #firstLineOffset = 0;
  #byteCount = 0;
  /**
   * The length of `#lines` in UTF-16 code units. Unlike `#byteCount`, it counts
   * a partly written line in full.
   */
  #charCount = 0;
  /** The number of dropped replies that have been removed from `#lines`. */
  #removedCount = 0;
  #countDropped: (() => number) | undefined;

  /**
   * @param maxChars The capacity of the buffer, which the process measures in
   * UTF-16 code units.
   */
  constructor(world: PipesWorld, maxChars: number) {
    this.#world = world;
    this.#maxChars = maxChars;
  }

  /** The number of lines that the process has yet to write. */
  get lineCount(): number {
    return this.#lines.length;
  }

  /** The number of bytes that the process has yet to write. */
  get byteCount(): number {
    return this.#byteCount;
  }

  /**
   * Adds a line that the node has sent. The process may drop the line after
   * `expiresAtMs`. Reports a violation if the buffer is now over capacity.
   */
  add(envelope: Envelope, expiresAtMs: number): void {
    const bytes = encoder.encode(envelope.line + "\n");
    this.#lines.push({ envelope, bytes, expiresAtMs });
    this.#byteCount += bytes.length;
    this.#charCount += countChars(envelope);
    if (this.#charCount > this.#maxChars) {
      this.#world.reportViolation(
        `${this.#charCount} characters are unwritten (limit: ${this.#maxChars})`,
      );
    }
  }

  /**
   * Starts to track the expired replies that the process drops from its buffer.
   *
   * @param countDropped Returns their total number.
   */
  trackDropped(countDropped: () => number): void {
    this.#countDropped = countDropped;
  }

  /**
   * Removes the replies that the process has dropped since the last call. The
   * process reports only a count, so this assumes that it dropped the replies
   * with the earliest expiry times.
   */
  removeDropped(): void {
    if (this.#countDropped === undefined) return;
    const count = this.#countDropped() - this.#removedCount;
    if (count === 0) return;
    this.#removedCount += count;
    // Two lines that never expire compare as NaN, which sorting treats as a tie.
    const byExpiry = this.#lines.toSorted((a, b) =>
      a.expiresAtMs - b.expiresAtMs
    );
    const dropped = new Set(byExpiry.slice(0, count));
    this.#lines = this.#lines.filter((line) => !dropped.has(line));
    for (const { bytes, envelope } of dropped) {
      this.#byteCount -= bytes.length;
      this.#charCount -= countChars(envelope);
    }
  }

  /**
   * Compares bytes from stdout with the expected output, and reports a
   * violation if they differ. Forwards each completed line to the network.
   */
  consume(bytes: Uint8Array): void {
    let matchedCount = 0;
    while (matchedCount < bytes.length) {
      const [line] = this.#lines;
      if (line === undefined) {
        return this.#reportMismatch(bytes.subarray(matchedCount));
      }
      const remainingByteCount = bytes.length - matchedCount;
      const endInLine = this.#firstLineOffset + remainingByteCount;
      // `subarray` stops at the end of the line if the bytes go beyond it.
      const expected = line.bytes.subarray(this.#firstLineOffset, endInLine);
      const isMatch = expected.every((byte, i) =>
        byte === bytes[matchedCount + i]
      );
      if (!isMatch) return this.#reportMismatch(bytes.subarray(matchedCount));
      matchedCount += expected.length;
      this.#firstLineOffset += expected.length;
      this.#byteCount -= expected.length;
      const isLineComplete = this.#firstLineOffset >= line.bytes.length;
      if (!isLineComplete) return;
      this.#firstLineOffset = 0;
      this.#lines.shift();
      this.#charCount -= countChars(line.envelope);
      this.#world.send(line.envelope);
    }
  }

  #reportMismatch(bytes: Uint8Array): void {
    const actual = quoteLine(decoder.decode(bytes));
    const expected = quoteLine(this.#lines[0]?.envelope.line);
    this.#world.reportViolation(
      `the process wrote ${actual} instead of ${expected}`,
    );
  }
}

/** Returns the length of a line with its line feed. */
function countChars({ line }: Envelope): number {
  return line.length + 1;
}
