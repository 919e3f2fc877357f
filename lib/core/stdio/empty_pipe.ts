/**
 * Finds out when no input is left unread. A pipe can't be asked whether it is empty,
 * so this watches the reads: one that keeps waiting has nothing to read.
 */
import { deferred } from "../../util/deferred.ts";
import { type EventLoop, nextTurn, sleep } from "./event_loop.ts";
import { READ_BYTES } from "./input_decoder.ts";

/** If another thread reads the pipe, a read must wait for this many ms to prove it empty. */
const POLL_MS = 4;
/**
 * After a full pipe or a late timer, the writer or the reading thread may still be
 * behind. For this many ms, an empty pipe then proves nothing.
 */
const QUIET_MS = 25;

/** A pending call of {@linkcode EmptyPipeDetector.whenEmpty}. */
interface Waiter {
  /** The number of reads begun before it. */
  readsBefore: number;
  /** Whether a late timer has extended its wait. Only one may, or a busy process would never catch up. */
  wasLate: boolean;
  resolve: () => void;
}

export class EmptyPipeDetector {
  readonly #loop: EventLoop;
  readonly #input: { readonly prompt?: boolean };
  #readsBegun = 0;
  #isReading = false;
  /** The number of the latest read that emptied the pipe, and the time at which it ended. */
  #emptyingRead = 0;
  #emptiedAt = -Infinity;
  #unsureUntil = -Infinity;
  #waiter: Waiter | undefined;
  #polling: Promise<void> | undefined;

  /** @param input Its `prompt` says whether reads currently need no other thread. */
  constructor(loop: EventLoop, input: { readonly prompt?: boolean }) {
    this.#loop = loop;
    this.#input = input;
  }

  get readsBegun(): number {
    return this.#readsBegun;
  }

  beginRead(): void {
    this.#readsBegun++;
    this.#isReading = true;
    this.#startPolling();
  }

  endRead(bytes: number, now: number): void {
    this.#isReading = false;
    if (bytes >= READ_BYTES) return; // there may be more
    this.#emptyingRead = this.#readsBegun;
    this.#emptiedAt = now;
  }

  /** Distrusts an empty pipe for the next {@linkcode QUIET_MS}. */
  expectMoreInput(): void {
    this.#unsureUntil = this.#loop.now() + QUIET_MS;
  }

  /**
   * Resolves once the pipe was empty after the call. A further call replaces this one.
   *
   * @param lateMs The delay of the caller's timer beyond its due time.
   */
  whenEmpty(lateMs: number): Promise<void> {
    const { promise, resolve } = deferred<void>();
    this.#waiter = { readsBefore: this.#readsBegun, wasLate: false, resolve };
    this.#extendWaitIfLate(lateMs);
    this.#startPolling();
    return promise;
  }

  /** Abandons the wait. If a poll is in progress, it returns the promise of its end. */
  stop(): Promise<void> | undefined {
    this.#waiter = undefined;
    return this.#polling;
  }

  #extendWaitIfLate(lateMs: number): void {
    if (this.#input.prompt || lateMs < POLL_MS) return;
    if (this.#waiter === undefined || this.#waiter.wasLate) return;
    this.#waiter.wasLate = true;
    this.expectMoreInput();
  }

  #startPolling(): void {
    if (this.#isReading && this.#waiter) this.#polling ??= this.#poll();
  }

  async #poll(): Promise<void> {
    const loop = this.#loop;
    const pollMs = this.#input.prompt ? 0 : POLL_MS;
    while (this.#isReading && this.#waiter) {
      const watchedRead = this.#readsBegun;
      const wakeAt = loop.now() + pollMs;
      await sleep(loop, pollMs);
      this.#extendWaitIfLate(loop.now() - wakeAt);
      await nextTurn(loop); // lets the node handle what has been read
      const now = loop.now();
      if (this.#waiter === undefined || now < this.#unsureUntil) continue;
      const stillWaits = this.#isReading && this.#readsBegun === watchedRead;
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
