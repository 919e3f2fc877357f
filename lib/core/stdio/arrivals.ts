/** Estimates when input arrived, so that no reply goes to a client that has timed out. */
import type { EventLoop } from "./event_loop.ts";

/**
 * A read of so many bytes found a full pipe, or nearly: each of its 16 pages
 * holds whole messages only. So the writer had to wait, and has more to write.
 */
export const FULL_PIPE_BYTES = 49_152;

/** Interval of the checks for empty input, in ms. */
const CHECK_MS = 200;
/**
 * The latest check that found the input empty is at most two intervals old. If
 * it is older than this, in ms, the process was stopped or busy.
 */
const STOPPED_MS = 2 * CHECK_MS + 50;
/**
 * If the pipe filled up while the process was stopped, the writer holds further old
 * messages. Input counts as part of that overflow for at most this many ms.
 */
const MAX_OVERFLOW_MS = 1000;
/** A read that waits longer than this, in ms, shows that the overflow has ended. */
const GAP_MS = 20;

/**
 * Estimates when input became readable. A process that was stopped, or busy,
 * finds requests whose clients may have timed out. The operating system does not
 * tell when they arrived, so each counts from the latest moment at which the
 * input was known to be empty.
 */
export class ArrivalTimes {
  readonly #loop: EventLoop;
  #reads = 0;
  #isWaiting = false;
  #readBeganAt = 0;
  /** The latest moment at which the input was known to be empty. */
  #emptyAt: number;
  /** The arrival time that is assumed for the overflow, and the end of that assumption. */
  #overflow: { readableAt: number; until: number } | undefined;
  #cancelCheck: (() => void) | undefined;

  constructor(loop: EventLoop) {
    this.#loop = loop;
    this.#emptyAt = loop.now();
  }

  /**
   * Checks regularly, until `stop`, whether the input is empty. Without this, only
   * reads would show it, and a request to an idle process would seem to have
   * waited for as long as the process was idle.
   */
  watch(): void {
    const checkedAt = this.#loop.now();
    const reads = this.#reads;
    const wasWaiting = this.#isWaiting;
    this.#cancelCheck = this.#loop.setTimer(() => {
      // Input that was readable at the last check would have been read by now.
      if (wasWaiting && this.#isWaiting && this.#reads === reads) {
        this.#emptyAt = checkedAt;
      }
      this.watch();
    }, CHECK_MS);
  }

  /** Ends the checks. */
  stop(): void {
    this.#cancelCheck?.();
  }

  /** Call this before each read. */
  begin(): void {
    this.#reads++;
    this.#isWaiting = true;
    if (this.#overflow) this.#readBeganAt = this.#loop.now();
  }

  /**
   * Call this after each read.
   *
   * @param bytes The number of bytes read.
   * @param now The time in ms on the event loop's clock.
   * @returns The time at which they became readable, or earlier. Before `watch`, this is now.
   */
  end(bytes: number, now: number): number {
    this.#isWaiting = false;
    const emptyAt = this.#emptyAt;
    this.#emptyAt = now;
    this.#dropEndedOverflow(now);
    const isWatching = this.#cancelCheck !== undefined;
    const wasStopped = isWatching && now - emptyAt > STOPPED_MS;
    const estimate = wasStopped ? emptyAt : now;
    const readableAt = this.#overflow?.readableAt ?? estimate;
    if (wasStopped && bytes >= FULL_PIPE_BYTES) {
      this.#overflow = { readableAt: emptyAt, until: now + MAX_OVERFLOW_MS };
    }
    return readableAt;
  }

  #dropEndedOverflow(now: number): void {
    if (this.#overflow === undefined) return;
    const hadToWait = now - this.#readBeganAt > GAP_MS;
    if (hadToWait || now > this.#overflow.until) this.#overflow = undefined;
  }
}
