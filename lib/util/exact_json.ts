/** JSON with numbers as Maelstrom reads them: integers keep all digits, and `1.0` is not `1`. */
import { orElse } from "./or_else.ts";
import { NUMBER_MARK, unmark, WholeFloat } from "./whole_float.ts";

// A number that `JSON.parse` may change matches one of these two patterns. Testing
// them one after the other is faster than a combined pattern.
const MANY_DIGITS = new RegExp("\\d".repeat(16)); // ten times as fast as \d{16}
const WHOLE_FLOAT = /\d(?:\.0+(?!\d)|[eE][-+\d])/;

const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/;
/** Strings are tokens, too, so that the digits and braces in them are skipped. */
const TOKEN = new RegExp(`${STRING.source}|${NUMBER.source}|[{}]`, "g");
const INTEGER = /^-?\d+$/;

/** Parses an integer beyond the safe range as a bigint; `undefined` for any other token. */
export function parseUnsafeInteger(token: string): bigint | undefined {
  const isLargeInteger = INTEGER.test(token) &&
    !Number.isSafeInteger(Number(token));
  return isLargeInteger ? BigInt(token) : undefined;
}

/** Returns a number as a bigint or a {@linkcode WholeFloat}; `undefined` if a plain number is exact. */
function toExactNumber(token: string): bigint | WholeFloat | undefined {
  if (INTEGER.test(token)) return parseUnsafeInteger(token);
  const value = Number(token);
  return Number.isInteger(value) ? new WholeFloat(value) : undefined;
}

/** Whether a text surely has no number that `JSON.parse` would change. */
export function parsesExactly(text: string): boolean {
  return !MANY_DIGITS.test(text) && !WHOLE_FLOAT.test(text);
}

/**
 * Parses JSON without changing its numbers. A reviver would get them only after
 * rounding, so they pass through `JSON.parse` as strings that start with a mark.
 *
 * @param toExact Returns the value of a token, or `undefined` to leave it to `JSON.parse`.
 * @throws {SyntaxError} The text is not JSON.
 */
export function parseExact(
  text: string,
  toExact: (token: string) => unknown = toExactNumber,
): unknown {
  // This also checks the syntax, as marks would make a valid key of a number.
  const plain = JSON.parse(text);
  if (parsesExactly(text)) return plain; // nearly always
  const marked = text.replace(TOKEN, (token) => {
    if (toExact(token) === undefined) return token;
    return JSON.stringify(NUMBER_MARK + token);
  });
  if (marked === text) return plain; // a reviver is slow
  return JSON.parse(marked, (_key, value) => {
    const isMarked = typeof value === "string" && value.startsWith(NUMBER_MARK);
    if (!isMarked) return value;
    return toExact(value.slice(NUMBER_MARK.length)) ?? value;
  });
}

/** Like {@linkcode parseExact}, but returns `undefined` if the text is not JSON. */
export function tryParseExact(text: string): unknown {
  return orElse(() => parseExact(text), undefined);
}

/** Formats a value that {@linkcode parseExact} may have returned. */
export function stringifyExact(value: unknown): string {
  try {
    return unmark(JSON.stringify(value)); // several times as fast as with a replacer
  } catch { // the value contains a bigint
    return unmark(JSON.stringify(value, markBigint));
  }
}

function markBigint(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? NUMBER_MARK + value : value;
}

/** Returns a text up to the end of its first JSON object; `undefined` if there is none. */
export function firstObject(text: string): string | undefined {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === "{") depth++;
    if (token !== "}") continue;
    depth--;
    if (depth === 0) return text.slice(0, index + 1);
  }
  return undefined;
}
