/** A clock that only advances when told to. */
import { type Clock, MAX_DELAY_MS } from "../../util/clock.ts";
import { EventQueue } from "../util/event_queue.ts";
import { show } from "../../core/rpc/message.ts";

/**
 * A clock with virtual time, in ms from 0. {@linkcode VirtualClock.advance} fires
 * the timers that become due, ordered by time. Timers with equal times fire in
 * the order in which they were set.
 *
 * @example
 * ```ts
 * import { VirtualClock } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const clock = new VirtualClock();
 * const fired: number[] = [];
 * clock.setTimer(() => fired.push(clock.now()), 100);
 * clock.advance(99);
 * assertEquals(fired, []);
 * clock.advance(1);
 * assertEquals(fired, [100]);
 * ```
 */
export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #queue = new EventQueue();

  /** Returns the virtual time in ms since the clock was created. */
  now(): number {
    return this.#nowMs;
  }

  /**
   * Sets a timer.
   *
   * @param fn Called when the timer fires.
   * @param delayMs The delay: a whole number of ms, from 0 to about 24 days.
   * @returns A function that cancels the timer.
   * @throws {RangeError} The delay is out of range. A real timer would silently
   *   adjust such a delay.
   */
  setTimer(fn: () => void, delayMs: number): () => void {
    const isValidDelay = Number.isInteger(delayMs) && delayMs >= 0 &&
      delayMs <= MAX_DELAY_MS;
    if (!isValidDelay) {
      throw new RangeError(
        `'delayMs' must be a whole number from 0 to ${MAX_DELAY_MS}, got ${delayMs}`,
      );
    }
    return this.#queue.schedule(this.#nowMs + delayMs, fn);
  }

  /** The number of timers that have neither fired nor been canceled. */
  get timers(): number {
    return this.#queue.size;
  }

  /** The time of the next timer in ms; `Infinity` if there is none. */
  get nextTime(): number {
    return this.#queue.nextTime;
  }

  /**
   * Advances the time, and fires the timers that become due. A timer's callback
   * may advance the time further with {@linkcode VirtualClock.busy}.
   *
   * @param ms The time to advance by, in ms.
   * @throws {RangeError} `ms` is negative or not a finite number.
   */
  advance(ms: number): void {
    checkDuration(ms);
    const endMs = this.#nowMs + ms;
    while (this.nextTime <= endMs) this.fireNext(endMs);
    this.#catchUpTo(endMs);
  }

  /**
   * Advances the time. Async work started by a timer settles before the next
   * timer fires.
   *
   * @param ms The time to advance by, in ms.
   * @param settle Resolves once all async code has finished or waits for a
   *   timer.
   * @throws {RangeError} `ms` is negative or not a finite number.
   */
  async advanceSettled(
    ms: number,
    settle: () => Promise<void>,
  ): Promise<void> {
    checkDuration(ms);
    const endMs = this.#nowMs + ms;
    await settle(); // async code may still set timers
    while (this.fireNext(endMs)) await settle();
    this.#catchUpTo(endMs);
  }

  /**
   * Advances the time to the next timer and fires it, if that timer is due by
   * `end`.
   *
   * @param end The latest time to advance to, in ms.
   * @returns Whether a timer fired.
   */
  fireNext(end: number): boolean {
    if (this.#queue.size === 0 || this.#queue.nextTime > end) return false;
    this.#catchUpTo(this.#queue.nextTime);
    const callback = this.#queue.take();
    callback();
    return true;
  }

  /**
   * Advances the time without firing timers, like a handler that computes for a
   * while.
   *
   * @param ms The time to advance by, in ms.
   * @throws {RangeError} `ms` is negative or not a finite number.
   */
  busy(ms: number): void {
    checkDuration(ms);
    this.#nowMs += ms;
  }

  /** Moves the clock to `timeMs`, unless `busy` has already moved it further. */
  #catchUpTo(timeMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, timeMs);
  }
}

/** Throws a `RangeError` unless `ms` is a finite, non-negative number. */
function checkDuration(ms: number): void {
  if (!Number.isFinite(ms) || ms < 0) {
    throw new RangeError(
      `'ms' must be a finite number from 0, got ${show(ms)}`,
    );
  }
}
