/**
 * Detects when all available input has been read. A pipe can't be asked whether
 * it is empty, so this module watches the reads instead: if a read stays
 * pending, or has just returned less than it asked for, the pipe is empty.
 */
import { type EventLoop, nextTurn, sleep } from "./event_loop.ts";
import { READ_BYTES } from "./input_decoder.ts";

/**
 * The polling interval when a background thread does the reading. A read must
 * stay pending this long to prove that the pipe is empty.
 */
const POLL_MS = 4;
/** A timer counts as late if it fires at least this long after it was due. */
const LATE_TIMER_MS = 4;
/** A read counts as recent for one polling interval plus this margin. */
const RECENT_READ_MARGIN_MS = 4;
/**
 * After a full pipe or a late timer, the writing process or the reading thread
 * may still be catching up. An empty pipe is ignored for this long.
 */
const GRACE_MS = 25;

/** A time before every reading of the clock, for events that have not happened. */
const DISTANT_PAST = -Infinity;

/** A pending call of {@linkcode EmptyPipeDetector.whenEmpty}. */
interface Waiter {
  /** The number of reads that had started before the call. */
  earlierReadCount: number;
  /**
   * Whether a late timer has extended the wait. The wait is extended only once,
   * because a busy process would otherwise wait forever.
   */
  wasExtended: boolean;
  resolve: () => void;
}

/** Call `beginRead` and `endRead` around every read of the pipe. */
export class EmptyPipeDetector {
  readonly #loop: EventLoop;
  readonly #input: { readonly prompt?: boolean };
  #startedReadCount = 0;
  #isReading = false;
  /** The number of reads that had started when a read last emptied the pipe. */
  #readCountWhenEmptied = 0;
  #emptiedAt = DISTANT_PAST;
  #graceEndsAt = DISTANT_PAST;
  #waiter: Waiter | undefined;
  #polling: Promise<void> | undefined;

  /**
   * @param input `input.prompt` is true while reads run on the main thread. It
   * can change over time.
   */
  constructor(loop: EventLoop, input: { readonly prompt?: boolean }) {
    this.#loop = loop;
    this.#input = input;
  }

  get startedReadCount(): number {
    return this.#startedReadCount;
  }

  get #readsOnMainThread(): boolean {
    return this.#input.prompt ?? false;
  }

  beginRead(): void {
    this.#startedReadCount++;
    this.#isReading = true;
    this.#pollIfNeeded();
  }

  endRead(byteCount: number, now: number): void {
    this.#isReading = false;
    if (byteCount >= READ_BYTES) return; // the pipe may hold more input
    this.#readCountWhenEmptied = this.#startedReadCount;
    this.#emptiedAt = now;
  }

  /** Ignores an empty pipe for the next {@linkcode GRACE_MS}. */
  expectMoreInput(): void {
    this.#graceEndsAt = this.#loop.now() + GRACE_MS;
  }

  /**
   * Resolves the next time that the pipe is found empty. Only one call can wait
   * at a time: after a second call, a promise that is still pending from the
   * first never settles.
   *
   * @param lateMs The time by which the caller's timer fired late.
   */
  whenEmpty(lateMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiter = {
      earlierReadCount: this.#startedReadCount,
      wasExtended: false,
      resolve,
    };
    this.#extendWaitIfLate(lateMs);
    this.#pollIfNeeded();
    return promise;
  }

  /**
   * Cancels a pending `whenEmpty`, whose promise then never settles. If polling
   * is in progress, returns a promise that resolves when polling ends.
   */
  stop(): Promise<void> | undefined {
    this.#waiter = undefined;
    return this.#polling;
  }

  /**
   * A late timer suggests that the process was stalled, so a background thread
   * may be behind with its read. Reads on the main thread need no extra time.
   */
  #extendWaitIfLate(lateMs: number): void {
    if (this.#readsOnMainThread || lateMs < LATE_TIMER_MS) return;
    if (this.#waiter === undefined || this.#waiter.wasExtended) return;
    this.#waiter.wasExtended = true;
    this.expectMoreInput();
  }

  #pollIfNeeded(): void {
    if (this.#isReading && this.#waiter) this.#polling ??= this.#poll();
  }

  async #poll(): Promise<void> {
    const loop = this.#loop;
    // On the main thread, available input is read within one turn of the event loop.
    const pollMs = this.#readsOnMainThread ? 0 : POLL_MS;
    while (this.#isReading && this.#waiter) {
      const watchedReadNumber = this.#startedReadCount;
      const wakeAt = loop.now() + pollMs;
      await sleep(loop, pollMs);
      this.#extendWaitIfLate(loop.now() - wakeAt);
      await nextTurn(loop); // lets the node handle what has been read
      const now = loop.now();
      if (this.#waiter === undefined) break; // `stop` was called
      if (now < this.#graceEndsAt) continue;
      const isReadStillPending = this.#isReading &&
        this.#startedReadCount === watchedReadNumber;
      const wasJustEmptied = this.#wasJustEmptied(this.#waiter, now, pollMs);
      if (isReadStillPending || wasJustEmptied) {
        this.#waiter.resolve();
        this.#waiter = undefined;
      }
    }
    this.#polling = undefined;
  }

  /**
   * Under steady input, no read stays pending, so a read that emptied the pipe
   * also ends the wait. That read must be recent, because more replies may have
   * arrived while the node was handling its input.
   */
  #wasJustEmptied(waiter: Waiter, now: number, pollMs: number): boolean {
    const beganDuringWait =
      this.#readCountWhenEmptied > waiter.earlierReadCount;
    const isRecent = now - this.#emptiedAt < pollMs + RECENT_READ_MARGIN_MS;
    return beganDuringWait && isRecent;
  }
}
