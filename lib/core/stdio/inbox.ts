/** Reads the input, and tells the reaper when none is waiting. */
import { deferred } from "../../util/deferred.ts";
import { type ArrivalTimes, FULL_PIPE_BYTES } from "./arrivals.ts";
import { type EventLoop, nextTurn, sleep } from "./event_loop.ts";
import { type InputDecoder, READ_BYTES } from "./input_decoder.ts";

/** A stream to read from, such as `Deno.stdin`. */
export interface Input {
  /**
   * Reads the available bytes, or waits for some.
   *
   * @param buffer Receives the bytes.
   * @returns The number of bytes; `null` at the end of the input.
   */
  read(buffer: Uint8Array): Promise<number | null>;
  /**
   * `true` if a read that still waits after a timer of 0 ms has nothing to
   * read; `false` if another thread reads, which may take longer.
   *
   * @default {false}
   */
  readonly prompt?: boolean;
}

/**
 * A pipe can't be asked whether it is empty. If another thread reads it, a read
 * that still waits after so many ms shows that it is.
 */
const POLL_MS = 4;
/**
 * The pipe must stay empty for so many ms if more input may be on its way: after
 * it was full, so that its writer had to wait, and after a late timer, since the
 * thread that reads may be as late.
 */
const QUIET_MS = 25;

/** Options of an {@linkcode Inbox}. */
export interface InboxOptions {
  input: Input;
  decoder: InputDecoder;
  loop: EventLoop;
  /** The clock that {@linkcode Inbox.readableAt} refers to. */
  nodeClock: { now(): number };
  /**
   * Absent in a simulation, whose processes are never stopped unawares, and whose
   * writers never wait.
   */
  arrivalTimes?: ArrivalTimes | undefined;
}

/** A pending call of {@linkcode Inbox.caughtUp}. */
interface Waiter {
  /** The number of reads begun before it. */
  readsBefore: number;
  /** Whether a late timer has extended its wait. Only one may, or a busy process would never catch up. */
  wasLate: boolean;
  resolve: () => void;
}

/** Reads the input on demand, as text. */
export class Inbox {
  readonly #options: InboxOptions;
  #isReading = false;
  #hasEnded = false;
  /** The number of reads begun. */
  #readsBegun = 0;
  /** The number of the latest read that emptied the pipe, and the time at which it ended. */
  #emptyingRead = 0;
  #emptiedAt = -Infinity;
  /** Until this time, an empty pipe proves nothing: see {@linkcode QUIET_MS}. */
  #unsureUntil = -Infinity;
  /** Whether the latest read found the pipe full of messages. */
  #wasBacklog = false;
  #waiter: Waiter | undefined;
  #polling: Promise<void> | undefined;
  #readableAt = 0;
  #isSingleLine = false;

  constructor(options: InboxOptions) {
    this.#options = options;
  }

  /** The time at which the latest input became readable, or earlier, in ms on the node's clock. */
  get readableAt(): number {
    return this.#readableAt;
  }

  /** Whether the latest input was exactly one line. */
  get isSingleLine(): boolean {
    return this.#isSingleLine;
  }

  /** Returns the available input, or waits for some; `undefined` after its end. */
  async read(): Promise<string | undefined> {
    if (this.#hasEnded) return undefined;
    const { input, decoder } = this.#options;
    this.#beginRead();
    const count = await input.read(decoder.room);
    return this.#endRead(count);
  }

  #beginRead(): void {
    const { loop, arrivalTimes } = this.#options;
    this.#readsBegun++;
    this.#isReading = true;
    // A process's first timer takes 10 ms to set up, which must not delay its first reply.
    const isSecondRead = this.#readsBegun === 2;
    if (isSecondRead) arrivalTimes?.watch();
    arrivalTimes?.begin();
    // The quiet time starts only now, because handling the backlog may have outlasted it.
    if (this.#wasBacklog && arrivalTimes) {
      this.#unsureUntil = loop.now() + QUIET_MS;
    }
    this.#startPolling();
  }

  /** Records what a read shows about the pipe, and returns its text. */
  #endRead(count: number | null): string {
    const { decoder, loop, nodeClock, arrivalTimes } = this.#options;
    const now = loop.now();
    const bytes = count ?? 0;
    this.#isReading = false;
    this.#hasEnded = count === null;
    const arrivedAt = arrivalTimes?.end(bytes, now) ?? now;
    // The two clocks may have different origins, so only the age carries over.
    this.#readableAt = nodeClock.now() - (loop.now() - arrivedAt);
    const text = count === null ? decoder.end() : decoder.take(count);
    if (bytes < READ_BYTES) {
      this.#emptyingRead = this.#readsBegun;
      this.#emptiedAt = now;
    }
    const hasSeveralLines = text.indexOf("\n") < text.length - 1;
    this.#isSingleLine = text !== "" && !hasSeveralLines;
    // One large message is no backlog.
    this.#wasBacklog = bytes >= FULL_PIPE_BYTES && hasSeveralLines;
    return text;
  }

  /**
   * Resolves once the pipe was empty after the call, and everything read by then
   * has been handled.
   *
   * @param lateMs The delay of the caller's timer beyond its due time.
   */
  caughtUp(lateMs: number): Promise<void> {
    const { promise, resolve } = deferred<void>();
    this.#waiter = { readsBefore: this.#readsBegun, wasLate: false, resolve };
    this.#extendWaitIfLate(lateMs);
    this.#startPolling();
    return promise;
  }

  /** Ends all checks and timers. Nobody waits for input any more. */
  async stop(): Promise<void> {
    this.#options.arrivalTimes?.stop();
    this.#waiter = undefined;
    await this.#polling;
  }

  #extendWaitIfLate(lateMs: number): void {
    const { input, loop } = this.#options;
    if (input.prompt || lateMs < POLL_MS) return;
    if (this.#waiter === undefined || this.#waiter.wasLate) return;
    this.#waiter.wasLate = true;
    this.#unsureUntil = loop.now() + QUIET_MS;
  }

  #startPolling(): void {
    if (this.#isReading && this.#waiter) {
      this.#polling ??= this.#pollUntilEmpty();
    }
  }

  /** Looks at the pipe until it is empty. Each turn of the event loop handles what was read before it. */
  async #pollUntilEmpty(): Promise<void> {
    const { input, loop } = this.#options;
    const pollMs = input.prompt ? 0 : POLL_MS;
    while (this.#isReading && this.#waiter) {
      const begun = this.#readsBegun;
      const wakeAt = loop.now() + pollMs;
      await sleep(loop, pollMs);
      this.#extendWaitIfLate(loop.now() - wakeAt);
      await nextTurn(loop);
      const now = loop.now();
      if (this.#waiter === undefined || now < this.#unsureUntil) continue;
      const stillWaits = this.#isReading && this.#readsBegun === begun;
      // Under steady input, no read keeps waiting, so one that emptied the pipe counts
      // too. It must be recent: replies may have come while its input was handled.
      const justEmptied = this.#emptyingRead > this.#waiter.readsBefore &&
        now - this.#emptiedAt < pollMs + POLL_MS;
      if (stillWaits || justEmptied) {
        this.#waiter.resolve();
        this.#waiter = undefined;
      }
    }
    this.#polling = undefined;
  }
}
