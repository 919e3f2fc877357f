/** Clocks, and checks of durations and limits. */

/** The longest delay of a timer in ms: 24 days. From 2^31 ms on, `setTimeout` would overflow and fire immediately. */
export const MAX_DELAY_MS: number = 24 * 24 * 60 * 60 * 1000;

/** A monotonic clock with one-shot timers. Tests and simulations use their own. */
export interface Clock {
  /** Returns the time in ms since a fixed moment. It never goes back. */
  now(): number;
  /**
   * Calls a function once after a delay.
   *
   * @param delayMs The delay in whole ms, from 0 to {@linkcode MAX_DELAY_MS}.
   * @returns Cancels the timer.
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

/**
 * Checks that a duration is a number up to {@linkcode MAX_DELAY_MS}. It may have a
 * fraction.
 *
 * @param name Its name, for the error.
 * @throws {RangeError} The duration is out of range, or not a number.
 */
export function checkDuration(ms: number, name: string, minMs = 1): void {
  if (isFrom(minMs, ms, MAX_DELAY_MS)) return;
  const range = `from ${minMs} to ${MAX_DELAY_MS} ms (24 days)`;
  throw new RangeError(`'${name}' must be ${range}, got ${shown(ms)}`);
}

/**
 * Checks that a limit is an integer in a range.
 *
 * @param name Its name, for the error.
 * @throws {RangeError} The limit is out of range, or not an integer.
 */
export function checkLimit(
  value: number,
  name: string,
  min: number,
  max: number,
): void {
  if (Number.isInteger(value) && isFrom(min, value, max)) return;
  const range = `an integer from ${min} to ${max}`;
  throw new RangeError(`'${name}' must be ${range}, got ${shown(value)}`);
}

/**
 * Whether a value is a number in a range. Strings such as "500" are not: adding a
 * number would append it.
 */
export function isFrom(min: number, value: unknown, max: number): boolean {
  return typeof value === "number" && value >= min && value <= max;
}

/** Formats a value that should have been a number, for an error. Strings get quotes. */
export function shown(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
