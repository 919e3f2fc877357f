/** Buffered output with batching, back pressure and expiry of lines. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { EventLoop } from "./event_loop.ts";
import { LineBatch } from "./line_batch.ts";

/** A stream to write to, such as `Deno.stdout`. */
export interface Output {
  /**
   * Writes some or all of the bytes.
   *
   * @returns The number of bytes written.
   */
  write(bytes: Uint8Array): Promise<number>;
}

/**
 * The maximum size of one write. Splitting a large batch lets us see that a
 * slow reader is making progress. Each write may involve another thread,
 * though: a 64 KiB limit costs 10 % more CPU time per echo request under full
 * load.
 */
const MAX_WRITE_BYTES = 262_144;

/**
 * Reading pauses while more than this many bytes are unwritten. A larger
 * backlog costs memory, and also CPU time if it survives a garbage collection:
 * a 1 MiB limit costs 10 % more per echo request under full load.
 */
const BACK_PRESSURE_BYTES = 262_144;

/** The clock and the callback that an outbox needs to drop expired lines. */
export interface ExpiryOptions {
  /** The current time, in ms on the clock that expiry times refer to. */
  now(): number;
  /** Called with the number of expired lines that were dropped from a batch. */
  onDropped(count: number): void;
}

/**
 * Gathers outgoing lines, and writes them in batches, by default on the next
 * turn of the event loop.
 */
export class Outbox {
  readonly #output: Output;
  readonly #maxBytes: number;
  readonly #loop: EventLoop;
  readonly #encoder = new TextEncoder();
  readonly #expiry: ExpiryOptions | undefined;
  readonly #batch = new LineBatch();
  #unwrittenBytes = 0;
  /** Whether a flush is coming, from the event loop or at the end of `runAndFlush`. */
  #isFlushPending = false;
  /** The running write loop, if any. It also writes lines that are queued later. */
  #writing: Promise<void> | undefined;
  #writeCount = 0;
  #droppedLineCount = 0;
  #failure: Error | undefined;
  readonly #whenFailed = Promise.withResolvers<Error>();

  /**
   * @param maxBytes The limit for unwritten bytes, approximately.
   * @param expiry If absent, lines don't expire.
   */
  constructor(
    output: Output,
    maxBytes: number,
    loop: EventLoop,
    expiry?: ExpiryOptions,
  ) {
    this.#output = output;
    this.#maxBytes = maxBytes;
    this.#loop = loop;
    this.#expiry = expiry;
  }

  /** Number of unwritten bytes, approximately. */
  get unwrittenBytes(): number {
    return this.#unwrittenBytes;
  }

  /**
   * Whether so much is unwritten that no more input should be read. With a small
   * `maxBytes`, half of it is reserved for replies to the input already read.
   */
  get isBackedUp(): boolean {
    return this.#unwrittenBytes >
      Math.min(BACK_PRESSURE_BYTES, this.#maxBytes / 2);
  }

  /** Number of lines that expired before they could be written. */
  get droppedLineCount(): number {
    return this.#droppedLineCount;
  }

  /** Number of completed writes. */
  get writeCount(): number {
    return this.#writeCount;
  }

  /** The error that ended the output, if any. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Resolves with the error if a write fails. Otherwise it stays pending. */
  get whenFailed(): Promise<Error> {
    return this.#whenFailed.promise;
  }

  /**
   * Queues a line for writing. Does nothing once the output has failed.
   *
   * @param line The line, without a newline.
   * @param expiresAt The line is dropped if it is still queued by then, and the
   * outbox has {@linkcode ExpiryOptions}. By default, it never expires.
   * @throws {RpcError} Temporarily unavailable (code 11): the buffer is full.
   */
  send(line: string, expiresAt: number = Infinity): void {
    if (this.#failure) return;
    const byteCount = line.length + "\n".length; // exact for ASCII
    if (this.#unwrittenBytes + byteCount > this.#maxBytes) {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        `${this.#unwrittenBytes} bytes wait to be written: ${byteCount} more would exceed the limit of ${this.#maxBytes}`,
      );
    }
    this.#batch.add(line, expiresAt);
    this.#unwrittenBytes += byteCount;
    if (this.#isFlushPending || this.#writing) return;
    this.#scheduleFlush((write) => this.#loop.onNextTurn(write));
  }

  /**
   * Schedules one write for when the current input has been handled, so that
   * all replies go out together. Call this before handling the input.
   */
  batchWrites(): void {
    if (!this.#isFlushPending) {
      this.#scheduleFlush((write) => this.#loop.afterMicrotasks(write));
    }
  }

  /**
   * Calls `fn`, and immediately writes the lines that `fn` sent synchronously.
   * Lines sent later, for example by an async handler, are batched.
   *
   * @param fn Must not throw.
   */
  runAndFlush(fn: () => void): void {
    this.#isFlushPending = true; // keeps `send` from scheduling a write
    fn();
    this.#isFlushPending = false;
    if (this.#batch.size > 0) this.flush();
    else this.batchWrites(); // an async handler may still reply in a microtask
  }

  #scheduleFlush(defer: (write: () => void) => void): void {
    this.#isFlushPending = true;
    defer(() => {
      this.#isFlushPending = false;
      this.flush();
    });
  }

  /**
   * Starts writing the queued lines. Resolves once all lines have been written,
   * or the output has failed.
   */
  flush(): Promise<void> {
    if (this.#writing === undefined && this.#batch.size > 0) {
      this.#writing = this.#writeAll();
    }
    return this.#writing ?? Promise.resolve();
  }

  /**
   * Empties the batch, and returns its unexpired lines. Expired lines are
   * counted and reported. Lines can expire while the process is suspended, for
   * example.
   */
  #takeUnexpired(): string[] {
    const expiry = this.#expiry;
    if (!expiry || !this.#batch.mayExpire) return this.#batch.takeAll();
    const { size } = this.#batch;
    const lines = this.#batch.takeUnexpired(expiry.now());
    const droppedCount = size - lines.length;
    this.#droppedLineCount += droppedCount;
    if (droppedCount > 0) expiry.onDropped(droppedCount);
    return lines;
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.#batch.size > 0) {
        // Earlier batches are written, so all unwritten bytes belong to this one.
        // This is the estimate that `send` added, so it is subtracted below instead of
        // the encoded length, which differs for expired lines and non-ASCII text.
        const estimatedBytes = this.#unwrittenBytes;
        const lines = this.#takeUnexpired();
        lines.push(""); // adds the last newline without another copy of the text
        const bytes = this.#encoder.encode(lines.join("\n"));
        // Without any `await`, this method would clear `#writing` before `flush` sets it.
        if (bytes.length === 0) await Promise.resolve();
        for (let offset = 0; offset < bytes.length;) {
          offset += await this.#output.write(chunkAt(bytes, offset));
          this.#writeCount++;
        }
        this.#unwrittenBytes -= estimatedBytes;
      }
    } catch (error) {
      this.#fail(error as Error);
    }
    // Nothing was awaited since the batch was found empty, so no line is left behind.
    this.#writing = undefined;
  }

  /** Ends the output, and discards the queued lines. */
  #fail(error: Error): void {
    this.#failure = error;
    this.#batch.clear();
    this.#unwrittenBytes = 0;
    this.#whenFailed.resolve(error);
  }
}

/** Returns the bytes for one write. Avoids allocating a view if all of them fit. */
function chunkAt(bytes: Uint8Array, offset: number): Uint8Array {
  if (offset === 0 && bytes.length <= MAX_WRITE_BYTES) return bytes;
  return bytes.subarray(offset, offset + MAX_WRITE_BYTES);
}
