/**
 * Finds the numbers in JSON that would leave a node with another value.
 * `JSON.parse` rounds them silently, so only the text can tell.
 */
import { findClosingQuote } from "../../util/json_scan.ts";

const QUOTE = '"'.charCodeAt(0);
const POINT = ".".charCodeAt(0);
const ZERO = "0".charCodeAt(0);
const NINE = "9".charCodeAt(0);

/** A JavaScript number keeps every decimal with fewer digits, within its range. */
const MIN_UNSAFE_DIGITS = 16;
/** The number of digits that identifies any 64-bit float. */
const MAX_FLOAT_DIGITS = 17;
/** A number with few digits can leave the range only with such an exponent. */
const LONG_EXPONENT = /\d[eE][+-]?\d{3}/;
/** Numbers between these two are far from both ends of the range. */
const MIN_ORDINARY = 1e-300;
const MAX_ORDINARY = 1e300;

const NUMBER = /[\d.eE+-]+/y;
const INTEGER = /^-?\d+$/;

/**
 * Returns the first number of a line that fails {@linkcode keepsValue}, without its
 * sign.
 *
 * @param line Valid JSON.
 * @param body The line's parsed body, which saves most lines a search.
 */
export function findChangedNumber(
  line: string,
  body: Record<string, unknown>,
): string | undefined {
  const isSuspect = hasLongNumber(line) ||
    (mayHoldExtremeNumber(body) && LONG_EXPONENT.test(line));
  if (!isSuspect) return undefined; // fast path
  for (let at = 0; at < line.length; at++) {
    const code = line.charCodeAt(at);
    if (code === QUOTE) at = findClosingQuote(line, at);
    else if (isDigitOrPoint(code)) {
      NUMBER.lastIndex = at;
      NUMBER.test(line);
      const literal = line.slice(at, NUMBER.lastIndex);
      if (!keepsValue(literal)) return literal;
      at += literal.length - 1;
    }
  }
  return undefined;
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

/** Whether a line has enough digits in a row for a number that may be rounded. */
function hasLongNumber(line: string): boolean {
  // Each window of 16 characters is read backwards, so that one character that
  // is not a digit usually rules out the whole window.
  let windowStart = 0;
  let at = MIN_UNSAFE_DIGITS - 1;
  while (at < line.length) {
    if (!isDigitOrPoint(line.charCodeAt(at))) {
      windowStart = at + 1;
      at += MIN_UNSAFE_DIGITS;
    } else if (at === windowStart) return true;
    else at--;
  }
  return false;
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

function isDigitOrPoint(code: number): boolean {
  return (code >= ZERO && code <= NINE) || code === POINT;
}
