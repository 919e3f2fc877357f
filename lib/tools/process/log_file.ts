/** The file with a program's stderr. */
import { Buffer } from "node:buffer";
import {
  closeSync,
  fstatSync,
  openSync,
  readFileSync,
  writeFileSync,
  writeSync,
} from "node:fs";

/**
 * The size of a batch in bytes, and the longest time for which it waits, in ms
 * of real time.
 */
const BATCH = { bytes: 1 << 16, ms: 200 };
/** A log that grows beyond this size loses its middle. */
export const MAX_LOG_BYTES = 100e6;
/** When the middle is cut, about this many bytes are kept at each end. */
const KEPT_BYTES = 2e6;
/** A cut moves at most this far to reach a line break, in bytes. */
const MAX_SHIFT = 10_000;
/** Matches the note of an earlier cut, and captures its count. */
const CUT_NOTE = /^\n\[Gyre cut (\d+) bytes here, .*\]\n/;

export interface LogFileOptions {
  /** Whether short writes are collected, to save system calls. */
  isBatched: boolean;
  /** Gets the first error. Nothing more is written after it. */
  onError?: ((error: Error) => void) | undefined;
}

/**
 * A log with a size limit. If the file can't be written, that is no fault of
 * the program, which goes on without it.
 */
export class LogFile {
  readonly #path: string;
  readonly #onError: ((error: Error) => void) | undefined;
  readonly #batch: Uint8Array;
  #batchedBytes = 0;
  #fileBytes = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #file: number | undefined;

  constructor(path: string, { isBatched, onError }: LogFileOptions) {
    this.#path = path;
    this.#onError = onError;
    this.#batch = new Uint8Array(isBatched ? BATCH.bytes : 0);
    try {
      this.#file = openSync(path, "a");
      this.#fileBytes = fstatSync(this.#file).size;
    } catch (error) {
      this.#report(error);
    }
  }

  write(bytes: Uint8Array): void {
    if (this.#batchedBytes + bytes.length >= this.#batch.length) {
      this.#flush();
      return this.#store(bytes);
    }
    this.#batch.set(bytes, this.#batchedBytes);
    this.#batchedBytes += bytes.length;
    this.#timer ??= setTimeout(() => this.#flush(), BATCH.ms);
  }

  /** Removes the middle of a long log. */
  cut(): void {
    this.#flush();
    this.#attempt(() => this.#cut());
  }

  close(): void {
    this.#flush();
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const bytes = this.#batch.subarray(0, this.#batchedBytes);
    this.#batchedBytes = 0;
    this.#store(bytes);
  }

  #store(bytes: Uint8Array): void {
    this.#attempt((file) => {
      // A full disk first takes a part of the bytes, and only the next write
      // fails.
      for (let at = 0; at < bytes.length;) {
        // Cut at an exact size. The batches depend on real time, so a cut
        // between two batches would differ from run to run.
        if (this.#fileBytes >= MAX_LOG_BYTES) this.#cut();
        const room = MAX_LOG_BYTES - this.#fileBytes;
        const count = writeSync(file, bytes.subarray(at, at + room));
        this.#fileBytes += count;
        at += count;
      }
    });
  }

  #cut(): void {
    const kept = withoutMiddle(readFileSync(this.#path));
    writeFileSync(this.#path, kept);
    this.#fileBytes = kept.length;
  }

  #attempt(action: (file: number) => void): void {
    if (this.#file === undefined) return;
    try {
      action(this.#file);
    } catch (error) {
      this.close();
      this.#report(error);
    }
  }

  #report(error: unknown): void {
    this.#onError?.(error instanceof Error ? error : new Error(String(error)));
  }
}

/**
 * Replaces the middle of a log with a note of the number of bytes cut. That
 * number includes the bytes of an earlier cut.
 */
function withoutMiddle(log: Buffer): Buffer {
  if (log.length < 2 * (KEPT_BYTES + MAX_SHIFT)) return log;
  const textAt = (at: number) => log.toString("latin1", at, at + MAX_SHIFT);
  const lineEnd = (at: number) => at + Math.max(0, textAt(at).indexOf("\n"));
  const from = lineEnd(KEPT_BYTES);
  const to = lineEnd(log.length - KEPT_BYTES) + 1;
  let count = to - from;
  const earlierCut = CUT_NOTE.exec(textAt(from));
  if (earlierCut) {
    // The earlier note isn't the program's output, but the bytes it counts are.
    const [earlierNote, earlierCount] = earlierCut;
    count += Number(earlierCount) - earlierNote.length;
  }
  const note =
    `\n[Gyre cut ${count} bytes here, because the log was too long]\n`;
  return Buffer.concat([
    log.subarray(0, from),
    Buffer.from(note),
    log.subarray(to),
  ]);
}
