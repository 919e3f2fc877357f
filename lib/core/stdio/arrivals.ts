/** Estimates when input arrived, so that no reply goes to a client that has timed out. */
import type { EventLoop } from "./event_loop.ts";

/**
 * A read of at least this size means that the pipe was full, so the writer
 * probably blocked and has more to send. The value is below the pipe's 64 KiB
 * capacity, because messages rarely fill its 16 pages exactly.
 */
export const FULL_PIPE_BYTES = 49_152;

/** Interval of the checks for empty input, in ms. */
const CHECK_INTERVAL_MS = 200;
/**
 * Normally, the input was last seen empty at most two check intervals ago, plus
 * a margin for late timers. A longer gap means that the process stalled.
 */
const STALL_THRESHOLD_MS = 2 * CHECK_INTERVAL_MS + 50;
/**
 * If the pipe filled up during a stall, the writer still holds old messages
 * that did not fit: the overflow. After the stall, input is treated as overflow
 * for at most this long.
 */
const MAX_OVERFLOW_MS = 1000;
/** A read that stays pending longer than this marks the end of the overflow. */
const OVERFLOW_GAP_MS = 20;

/** Input that is read up to `until` is assumed to date from `readableAt`. */
interface Overflow {
  readonly readableAt: number;
  readonly until: number;
  /** The start of the current wait for input. */
  waitingSince: number;
}

/**
 * Estimates when input became readable. After a stall, during which the process
 * was suspended or busy, the pipe may hold requests whose clients have timed
 * out. The operating system does not report arrival times, so such requests are
 * dated to the last moment at which the input was known to be empty.
 */
export class ArrivalTimes {
  readonly #loop: EventLoop;
  #readCount = 0;
  #isReading = false;
  /**
   * The last time that the input counted as empty: a read ended, or a check
   * found none.
   */
  #emptyAt: number;
  #overflow: Overflow | undefined;
  #cancelCheck: (() => void) | undefined;

  constructor(loop: EventLoop) {
    this.#loop = loop;
    this.#emptyAt = loop.now();
  }

  /**
   * Periodically checks whether the input is empty, until `stop` is called.
   * Without these checks, an idle period would look like a stall, and the next
   * request would seem to have waited for that whole period.
   */
  startChecks(): void {
    const checkedAt = this.#loop.now();
    const readCount = this.#readCount;
    const wasReading = this.#isReading;
    this.#cancelCheck = this.#loop.setTimer(() => {
      // Input that was readable at the last check would have been read by now.
      const isSameReadPending = wasReading && this.#isReading &&
        this.#readCount === readCount;
      if (isSameReadPending) this.#emptyAt = checkedAt;
      this.startChecks();
    }, CHECK_INTERVAL_MS);
  }

  /** Ends the checks. */
  stop(): void {
    this.#cancelCheck?.();
  }

  /** Call this before each read. */
  beginRead(): void {
    this.#readCount++;
    this.#isReading = true;
    if (this.#overflow) this.#overflow.waitingSince = this.#loop.now();
  }

  /**
   * Call this after each read.
   *
   * @param now The time in ms on the event loop's clock.
   * @returns The estimated time at which the input became readable. Until
   * `startChecks` is called, the estimate is always `now`.
   */
  endRead(byteCount: number, now: number): number {
    this.#isReading = false;
    const emptyAt = this.#emptyAt;
    this.#emptyAt = now;
    this.#clearOverflowIfEnded(now);
    const hasStartedChecks = this.#cancelCheck !== undefined;
    const hasStalled = hasStartedChecks && now - emptyAt > STALL_THRESHOLD_MS;
    const estimate = hasStalled ? emptyAt : now;
    // During an overflow, reads follow each other quickly, but their input is still old.
    const readableAt = this.#overflow?.readableAt ?? estimate;
    if (hasStalled && byteCount >= FULL_PIPE_BYTES) {
      this.#overflow = {
        readableAt: emptyAt,
        until: now + MAX_OVERFLOW_MS,
        waitingSince: now,
      };
    }
    return readableAt;
  }

  #clearOverflowIfEnded(now: number): void {
    if (this.#overflow === undefined) return;
    const hadToWait = now - this.#overflow.waitingSince > OVERFLOW_GAP_MS;
    if (hadToWait || now > this.#overflow.until) this.#overflow = undefined;
  }
}
