/** Checks the numbers in options, which plain JavaScript may set to anything. */
import { MAX_DELAY_MS } from "./clock.ts";

/**
 * Checks that a duration is a number up to {@linkcode MAX_DELAY_MS}. It may have a
 * fraction.
 *
 * @param name Its name, for the error.
 * @throws {RangeError} The duration is out of range, or not a number.
 */
export function checkDuration(ms: number, name: string, minMs = 1): void {
  if (isInRange(ms, minMs, MAX_DELAY_MS)) return;
  const range = `from ${minMs} to ${MAX_DELAY_MS} ms (24 days)`;
  throw new RangeError(`'${name}' must be ${range}, got ${quoteIfString(ms)}`);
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
  if (Number.isInteger(value) && isInRange(value, min, max)) return;
  const range = `an integer from ${min} to ${max}`;
  throw new RangeError(
    `'${name}' must be ${range}, got ${quoteIfString(value)}`,
  );
}

/**
 * Whether a value is a number in a range. A numeric string is not, because
 * `now + "500"` would concatenate.
 */
export function isInRange(value: unknown, min: number, max: number): boolean {
  return typeof value === "number" && value >= min && value <= max;
}

/** Formats a value that should have been a number, for an error. Strings get quotes. */
export function quoteIfString(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
