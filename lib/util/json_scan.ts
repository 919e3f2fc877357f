/**
 * Scans a line of JSON without parsing it. `JSON.parse` is too slow on the oversized
 * lines that must be rejected, and it rounds numbers silently.
 */

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = "\\".charCodeAt(0);
const COLON = ":".charCodeAt(0);
const POINT = ".".charCodeAt(0);
const MINUS = "-".charCodeAt(0);
const ZERO = "0".charCodeAt(0);
const NINE = "9".charCodeAt(0);
const OPENING_BRACKET = "[".charCodeAt(0);
const OPENING_BRACE = "{".charCodeAt(0);
const CLOSING_BRACKET = "]".charCodeAt(0);
const CLOSING_BRACE = "}".charCodeAt(0);

/** A JavaScript number keeps every decimal with fewer digits, within its range. */
export const MIN_UNSAFE_DIGITS = 16;
const NUMBER = /[\d.eE+-]+/y;

/**
 * Whether the characters in `chars` (opening brackets or colons) may occur more
 * than `limit` times in total. Occurrences inside strings are included, so false
 * positives are possible, but the check is ten times as fast as an exact count.
 */
export function mayExceedCount(
  line: string,
  chars: string,
  limit: number,
): boolean {
  // In valid JSON, each bracket has a closing bracket, and each colon has a key,
  // so each occurrence outside a string takes at least two characters.
  if (line.length <= 2 * limit) return false;
  let count = 0;
  for (const char of chars) {
    let at = line.indexOf(char);
    while (at !== -1) {
      count++;
      if (count > limit) return true;
      at = line.indexOf(char, at + 1);
    }
  }
  return false;
}

/** Returns the number of objects, arrays and fields. */
export function countParts(line: string): number {
  let count = 0;
  for (let at = 0; at < line.length; at++) {
    const code = line.charCodeAt(at);
    if (code === QUOTE) at = findClosingQuote(line, at);
    else if (isOpening(code) || code === COLON) count++;
  }
  return count;
}

/**
 * Replaces objects and arrays nested deeper than `maxDepth` with `null`. For
 * example, `[1,[2]]` becomes `[1,null]` if `maxDepth` is 1.
 */
export function pruneBelow(line: string, maxDepth: number): string {
  let pruned = "";
  let copyFrom = 0;
  let depth = 0;
  for (let at = 0; at < line.length; at++) {
    const code = line.charCodeAt(at);
    if (code === QUOTE) at = findClosingQuote(line, at);
    else if (isOpening(code)) {
      if (depth === maxDepth) {
        pruned += line.slice(copyFrom, at) + "null";
        copyFrom = line.length; // in case the value never ends
      }
      depth++;
    } else if (isClosing(code)) {
      depth--;
      if (depth === maxDepth) copyFrom = at + 1;
    }
  }
  return pruned + line.slice(copyFrom);
}

/** A number in a line, and the index of its first character. */
interface FoundNumber {
  literal: string;
  at: number;
}

/**
 * Returns the first number whose text passes a test.
 *
 * @param from The index at which the search starts. It must not be inside a string.
 */
export function findNumber(
  line: string,
  test: (literal: string) => boolean,
  from = 0,
): FoundNumber | undefined {
  for (let at = from; at < line.length; at++) {
    const code = line.charCodeAt(at);
    if (code === QUOTE) at = findClosingQuote(line, at);
    else if (code === MINUS || isDigitOrPoint(code)) {
      NUMBER.lastIndex = at;
      NUMBER.test(line);
      const literal = line.slice(at, NUMBER.lastIndex);
      if (test(literal)) return { literal, at };
      at += literal.length - 1;
    }
  }
  return undefined;
}

/** Whether a line has enough digits in a row for a number that may be rounded. */
export function hasLongNumber(line: string): boolean {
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

function isDigitOrPoint(code: number): boolean {
  return (code >= ZERO && code <= NINE) || code === POINT;
}

function isOpening(code: number): boolean {
  return code === OPENING_BRACKET || code === OPENING_BRACE;
}

function isClosing(code: number): boolean {
  return code === CLOSING_BRACKET || code === CLOSING_BRACE;
}

/**
 * Returns the index of the quote that closes a string, or else the length of
 * the line.
 */
function findClosingQuote(line: string, start: number): number {
  let quote = line.indexOf('"', start + 1);
  while (quote !== -1 && isEscaped(line, quote)) {
    quote = line.indexOf('"', quote + 1);
  }
  return quote === -1 ? line.length : quote;
}

function isEscaped(line: string, at: number): boolean {
  let backslashes = 0;
  while (line.charCodeAt(at - 1 - backslashes) === BACKSLASH) backslashes++;
  return backslashes % 2 === 1;
}
