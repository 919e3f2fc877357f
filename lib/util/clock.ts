/** The clock that a node's deadlines and timers use. */

/**
 * The maximum timer delay in ms: 24 days. `setTimeout` overflows at 2^31 ms and
 * fires immediately.
 */
export const MAX_DELAY_MS: number = 24 * 24 * 60 * 60 * 1000;

/** A monotonic clock with one-shot timers. Tests and simulations use their own. */
export interface Clock {
  /** Returns the time in ms since a fixed origin. The value never decreases. */
  now(): number;
  /**
   * Calls a function once after a delay.
   *
   * @param delayMs The delay in whole ms, from 0 to {@linkcode MAX_DELAY_MS}.
   * @returns A function that cancels the timer.
   */
  setTimer(fn: () => void, delayMs: number): () => void;
}

/** The system's clock: `performance.now()` and `setTimeout`. */
export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer(fn, delayMs) {
    const timer = setTimeout(fn, delayMs);
    return () => clearTimeout(timer);
  },
};
