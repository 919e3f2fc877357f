/** Validates numeric options at run time, for callers without type checking. */
import { MAX_DELAY_MS } from "./clock.ts";

/**
 * Checks that a duration is between `minMs` and {@linkcode MAX_DELAY_MS},
 * inclusive. Fractional values are allowed.
 *
 * @param name The option's name, for the error message.
 * @throws {RangeError} The duration is out of range, or not a number.
 */
export function checkDuration(ms: number, name: string, minMs = 1): void {
  if (isInRange(ms, minMs, MAX_DELAY_MS)) return;
  const range = `from ${minMs} to ${MAX_DELAY_MS} ms (24 days)`;
  throw new RangeError(`'${name}' must be ${range}, got ${quoteIfString(ms)}`);
}

/**
 * Checks that a limit is an integer between `min` and `max`, inclusive.
 *
 * @param name The option's name, for the error message.
 * @throws {RangeError} The limit is out of range, or not an integer.
 */
export function checkLimit(
  value: number,
  name: string,
  min: number,
  max: number,
): void {
  if (Number.isInteger(value) && isInRange(value, min, max)) return;
  const range = `an integer from ${min} to ${max}`;
  throw new RangeError(
    `'${name}' must be ${range}, got ${quoteIfString(value)}`,
  );
}

/**
 * Whether a value is a number between `min` and `max`, inclusive. Numeric strings
 * are rejected, because `now + "500"` would concatenate instead of adding.
 */
export function isInRange(value: unknown, min: number, max: number): boolean {
  return typeof value === "number" && value >= min && value <= max;
}

/** Formats a value for an error message. Quotes distinguish "5" from 5. */
export function quoteIfString(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
