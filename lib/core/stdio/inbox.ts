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
const LOOK_MS = 4;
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
  since: number;
  /** Whether a late timer has extended its wait. Only one may, or a busy process would never catch up. */
  wasLate: boolean;
  resolve: () => void;
}

/** Reads the input on demand, as text. */
export class Inbox {
  readonly #options: InboxOptions;
  #reading = false;
  #ended = false;
  /** The number of reads begun. */
  #begun = 0;
  /** The latest read that emptied the pipe, and when it ended. */
  #emptied = 0;
  #emptiedAt = -Infinity;
  /** Until this time, an empty pipe proves nothing: see {@linkcode QUIET_MS}. */
  #unsureUntil = -Infinity;
  /** Whether the latest read found the pipe full of messages. */
  #wasBacklog = false;
  #waiter: Waiter | undefined;
  #looking: Promise<void> | undefined;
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
    if (this.#ended) return undefined;
    const { input, decoder, loop, nodeClock, arrivalTimes } = this.#options;
    this.#begun++;
    this.#reading = true;
    // Not before the first message has been handled: the first timer takes 10 ms.
    if (this.#begun === 2) arrivalTimes?.watch();
    arrivalTimes?.begin();
    // Counted from now: handling the backlog may have taken longer than that.
    if (this.#wasBacklog && arrivalTimes) {
      this.#unsureUntil = loop.now() + QUIET_MS;
    }
    this.#look();
    const count = await input.read(decoder.room);
    const now = loop.now();
    const bytes = count ?? 0;
    this.#reading = false;
    this.#ended = count === null;
    const arrivedAt = arrivalTimes?.end(bytes, now) ?? now;
    this.#readableAt = nodeClock.now() - (loop.now() - arrivedAt);
    const text = count === null ? decoder.end() : decoder.take(count);
    if (bytes < READ_BYTES) {
      this.#emptied = this.#begun;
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
    this.#waiter = { since: this.#begun, wasLate: false, resolve };
    this.#noteLate(lateMs);
    this.#look();
    return promise;
  }

  /** Ends all checks and timers. Nobody waits for input any more. */
  async stop(): Promise<void> {
    this.#options.arrivalTimes?.stop();
    this.#waiter = undefined;
    await this.#looking;
  }

  #noteLate(lateMs: number): void {
    const { input, loop } = this.#options;
    if (input.prompt || lateMs < LOOK_MS) return;
    if (this.#waiter === undefined || this.#waiter.wasLate) return;
    this.#waiter.wasLate = true;
    this.#unsureUntil = loop.now() + QUIET_MS;
  }

  #look(): void {
    if (this.#reading && this.#waiter) this.#looking ??= this.#lookOn();
  }

  /** Looks at the pipe until it is empty. Each turn of the event loop handles what was read before it. */
  async #lookOn(): Promise<void> {
    const { input, loop } = this.#options;
    const lookMs = input.prompt ? 0 : LOOK_MS;
    while (this.#reading && this.#waiter) {
      const begun = this.#begun;
      const wakeAt = loop.now() + lookMs;
      await sleep(loop, lookMs);
      this.#noteLate(loop.now() - wakeAt);
      await nextTurn(loop);
      const now = loop.now();
      if (this.#waiter === undefined || now < this.#unsureUntil) continue;
      const stillWaits = this.#reading && this.#begun === begun;
      // Replies may have come while older input was being handled.
      const justEmptied = this.#emptied > this.#waiter.since &&
        now - this.#emptiedAt < lookMs + LOOK_MS;
      if (stillWaits || justEmptied) {
        this.#waiter.resolve();
        this.#waiter = undefined;
      }
    }
    this.#looking = undefined;
  }
}
