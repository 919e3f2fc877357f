/** Gathers outgoing lines, and writes them once per turn of the event loop. */
import { deferred } from "../../util/deferred.ts";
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
 * The maximum size of one write in bytes. Several writes show the progress of a
 * slow reader. Each write may involve another thread: 65,536 would cost 10 %
 * more CPU time per echo under full load.
 */
const WRITE_BYTES = 262_144;

/**
 * No input is read while more bytes than this are unwritten. A larger backlog
 * costs memory, and CPU time if it survives a garbage collection: 1 MiB costs
 * 10 % more per echo under full load.
 */
const PAUSE_BYTES = 262_144;

/** Handles lines that must not be written after a certain time. */
export interface Expiry {
  /** The current time, in ms on the clock that expiry times refer to. */
  now(): number;
  /** Called when lines were dropped. */
  dropped(count: number): void;
}

/** Gathers outgoing lines, and writes them once per turn of the event loop. */
export class Outbox {
  readonly #output: Output;
  readonly #maxBytes: number;
  readonly #loop: EventLoop;
  readonly #encoder = new TextEncoder();
  readonly #expiry: Expiry | undefined;
  readonly #batch = new LineBatch();
  #waitingBytes = 0;
  #isScheduled = false;
  #writing: Promise<void> | undefined;
  #writes = 0;
  #dropped = 0;
  #failure: Error | undefined;
  readonly #failed = deferred<Error>();

  /**
   * @param maxBytes The limit for unwritten bytes, approximately.
   * @param expiry If absent, lines don't expire.
   */
  constructor(
    output: Output,
    maxBytes: number,
    loop: EventLoop,
    expiry?: Expiry,
  ) {
    this.#output = output;
    this.#maxBytes = maxBytes;
    this.#loop = loop;
    this.#expiry = expiry;
  }

  /** Number of unwritten bytes, approximately. */
  get waiting(): number {
    return this.#waitingBytes;
  }

  /** Whether so much is unwritten that no more input should be read. */
  get isBackedUp(): boolean {
    return this.#waitingBytes > Math.min(PAUSE_BYTES, this.#maxBytes / 2);
  }

  /** Number of lines that expired before they could be written. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Number of completed writes. */
  get writes(): number {
    return this.#writes;
  }

  /** The error that ended the output, if any. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Resolves with the error that ends the output, if one does. */
  get failed(): Promise<Error> {
    return this.#failed.promise;
  }

  /**
   * Adds a line.
   *
   * @param line The line, without a newline.
   * @param expiresAt The line is dropped if it can't be written by then.
   * @throws {RpcError} Temporarily unavailable (code 11): too many bytes wait.
   */
  send(line: string, expiresAt = Infinity): void {
    if (this.#failure) return;
    const bytes = line.length + 1;
    if (this.#waitingBytes + bytes > this.#maxBytes) {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        `${this.#waitingBytes} bytes wait to be written: ${bytes} more would exceed the limit of ${this.#maxBytes}`,
      );
    }
    this.#batch.add(line, expiresAt);
    this.#waitingBytes += bytes;
    if (this.#isScheduled || this.#writing) return;
    this.#schedule((write) => this.#loop.soon(write));
  }

  /**
   * Writes the lines that the current input causes as soon as it has been
   * handled, in the same turn of the event loop. Call this before handling it.
   */
  batchWrites(): void {
    if (!this.#isScheduled) {
      this.#schedule((write) => this.#loop.settled(write));
    }
  }

  /**
   * Calls a function, and writes the lines that it sends at once. Lines that it
   * sends later, such as those of an async handler, are batched.
   *
   * @param fn The function. It must not throw.
   */
  writeAfter(fn: () => void): void {
    this.#isScheduled = true; // keeps `send` from scheduling a write
    fn();
    this.#isScheduled = false;
    if (this.#batch.size > 0) this.flush();
    else this.batchWrites();
  }

  #schedule(defer: (write: () => void) => void): void {
    this.#isScheduled = true;
    defer(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  /** Resolves once all lines have been written, or the output has failed. */
  flush(): Promise<void> {
    if (this.#writing === undefined && this.#batch.size > 0) {
      this.#writing = this.#writeAll();
    }
    return this.#writing ?? Promise.resolve();
  }

  /** Takes out all lines, and drops those that have expired: the process may have been stopped since they were added. */
  #take(): string[] {
    const expiry = this.#expiry;
    if (!expiry || !this.#batch.mayExpire) return this.#batch.takeAll();
    const { size } = this.#batch;
    const lines = this.#batch.takeUnexpired(expiry.now());
    const dropped = size - lines.length;
    this.#dropped += dropped;
    if (dropped > 0) expiry.dropped(dropped);
    return lines;
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.#batch.size > 0) {
        const batchBytes = this.#waitingBytes;
        const lines = this.#take();
        const text = lines.length === 0 ? "" : lines.join("\n") + "\n";
        const bytes = this.#encoder.encode(text);
        // Without any `await`, this method would clear `#writing` before `flush` sets it.
        if (bytes.length === 0) await Promise.resolve();
        for (let at = 0; at < bytes.length;) {
          const isWhole = at === 0 && bytes.length <= WRITE_BYTES;
          at += await this.#output.write(
            isWhole ? bytes : bytes.subarray(at, at + WRITE_BYTES),
          );
          this.#writes++;
        }
        this.#waitingBytes -= batchBytes;
      }
    } catch (error) {
      this.#failure = error as Error;
      this.#batch.clear();
      this.#waitingBytes = 0;
      this.#failed.resolve(this.#failure);
    }
    // Nothing was awaited since the batch was found empty, so no line is left behind.
    this.#writing = undefined;
  }
}
