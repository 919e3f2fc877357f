/**
 * Finds the numbers in JSON that would leave a node with another value.
 * `JSON.parse` rounds them silently, so only the text can tell.
 */
import { MAX_INTEGER_DIGITS, needsBigint } from "../../util/json.ts";
import { findNumber, hasLongNumber } from "../../util/json_scan.ts";

/** The number of digits that identifies any 64-bit float. */
const MAX_FLOAT_DIGITS = 17;
/** A number with few digits can leave the range only with such an exponent. */
const LONG_EXPONENT = /\d[eE][+-]?\d{3}/;
/** Numbers between these two are far from both ends of the range. */
const MIN_ORDINARY = 1e-300;
const MAX_ORDINARY = 1e300;

const INTEGER = /^-?\d+$/;

/**
 * Whether a line has a number that fails {@linkcode keepsValue}.
 *
 * @param line Valid JSON.
 * @param body The line's parsed body, which saves most lines a search.
 */
export function hasChangedNumber(
  line: string,
  body: Record<string, unknown>,
): boolean {
  const isSuspect = hasLongNumber(line) ||
    (mayHoldExtremeNumber(body) && LONG_EXPONENT.test(line));
  if (!isSuspect) return false; // fast path
  return findNumber(line, (literal) => !keepsValue(literal)) !== undefined;
}

/** Returns the first number of valid JSON that neither a number nor a bigint can hold. */
export function findUnreadableNumber(json: string): string | undefined {
  return findNumber(json, isUnreadable)?.literal;
}

function isUnreadable(literal: string): boolean {
  if (!needsBigint(literal)) return !keepsValue(literal);
  return literal.replace("-", "").length > MAX_INTEGER_DIGITS;
}

/**
 * Whether a JSON number has the same value after JavaScript has read and written it.
 * That holds for every number that JavaScript writes.
 */
export function keepsValue(literal: string): boolean {
  const number = Number(literal);
  const written = String(number);
  if (written === literal) return true;
  // Other languages read an integer exactly, and "1e+23" as a float.
  if (INTEGER.test(literal)) return number === 0;
  if (!Number.isFinite(number)) return false;
  // Equal digits mean an equal value, because the two numbers are close or one is 0.
  const digits = significantDigits(literal);
  if (digits === significantDigits(written)) return true;
  // C writes the float 0.1 as 0.10000000000000001. Java 17, and thus Maelstrom, also
  // writes some floats with more digits than they need. Both mean the same float.
  return !INTEGER.test(written) && digits.length <= MAX_FLOAT_DIGITS &&
    digits === significantDigits(number.toPrecision(digits.length));
}

/** Returns "15" for 1500, -1.50 and 0.015e3. */
function significantDigits(literal: string): string {
  const [mantissa = ""] = literal.split(/e/i);
  const [digits = ""] = /[1-9](?:\d*[1-9])?/.exec(mantissa.replace(".", "")) ??
    [];
  return digits;
}

/** Whether a field is nested, or is a number that may have become 0 or infinite. */
function mayHoldExtremeNumber(body: Record<string, unknown>): boolean {
  for (const key in body) {
    const value = body[key];
    if (typeof value === "object") return true;
    if (typeof value !== "number") continue;
    const size = Math.abs(value);
    if (size < MIN_ORDINARY || size > MAX_ORDINARY) return true;
  }
  return false;
}
