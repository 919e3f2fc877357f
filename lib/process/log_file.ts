/** The file with a program's stderr. */
import { closeSync, openSync, writeSync } from "node:fs";

/** The size of a batch in bytes, and the longest time for which it waits, in ms of real time. */
const BATCH = { bytes: 1 << 16, ms: 200 };

/** A log file that can't be written is no fault of the program, which goes on without it. */
export class LogFile {
  readonly #onError: ((error: Error) => void) | undefined;
  readonly #batch: Uint8Array;
  #length = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #file: number | undefined;

  /** @param isBatched Whether short writes are collected, to save system calls. */
  constructor(
    path: string,
    isBatched: boolean,
    onError?: (error: Error) => void,
  ) {
    this.#onError = onError;
    this.#batch = new Uint8Array(isBatched ? BATCH.bytes : 0);
    try {
      this.#file = openSync(path, "a");
    } catch (error) {
      onError?.(error as Error);
    }
  }

  write(bytes: Uint8Array): void {
    if (this.#length + bytes.length >= this.#batch.length) {
      this.#flush();
      return this.#store(bytes);
    }
    this.#batch.set(bytes, this.#length);
    this.#length += bytes.length;
    this.#timer ??= setTimeout(() => this.#flush(), BATCH.ms);
  }

  close(): void {
    this.#flush();
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const bytes = this.#batch.subarray(0, this.#length);
    this.#length = 0;
    this.#store(bytes);
  }

  #store(bytes: Uint8Array): void {
    if (this.#file === undefined) return;
    try {
      // A full disk first takes a part of the bytes, and only the next write fails.
      for (let at = 0; at < bytes.length;) {
        at += writeSync(this.#file, bytes.subarray(at));
      }
    } catch (error) {
      this.close();
      this.#onError?.(error as Error);
    }
  }
}
