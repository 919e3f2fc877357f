/**
 * Parses and serializes JSON with Maelstrom's number semantics: large integers keep
 * all their digits, and `1.0` is distinct from `1`.
 */
import { orElse } from "./or_else.ts";
import {
  NUMBER_MARK,
  unmark,
  VerbatimNumber,
  WholeFloat,
} from "./whole_float.ts";

// Every unsafe integer and whole float matches one of these two patterns. Testing
// them one after the other is faster than a combined pattern. The smallest
// unsafe integer, 2^53, has 16 digits.
const MANY_DIGITS = new RegExp("\\d".repeat(16)); // ten times as fast as \d{16}
const WHOLE_FLOAT = /\d(?:\.0+(?!\d)|[eE][-+\d])/;

/**
 * Matches a string up to the first quote after an even number of backslashes.
 * The repetition is lazy, because a greedy one overflows the stack after a few
 * million escapes. An unterminated string extends to the end of the text, so that
 * it isn't scanned again from each escaped quote.
 */
export const JSON_STRING: RegExp = /"[^]*?(?:(?<!\\)(?:\\\\)*"|$)/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/;
/**
 * Matches a string, a number or a brace. Strings are matched whole, so that the
 * digits and braces inside them are skipped.
 */
const TOKEN = new RegExp(`${JSON_STRING.source}|${NUMBER.source}|[{}]`, "g");
const INTEGER = /^-?\d+$/;

/**
 * Parses an integer beyond the safe range as a bigint; `undefined` for any
 * other token.
 */
export function parseUnsafeInteger(token: string): bigint | undefined {
  const isUnsafeInteger = INTEGER.test(token) &&
    !Number.isSafeInteger(Number(token));
  return isUnsafeInteger ? BigInt(token) : undefined;
}

/**
 * Converts a numeric token to a bigint or a {@linkcode WholeFloat} if `JSON.parse`
 * would lose information. Returns `undefined` for all other tokens.
 */
function toExactNumber(token: string): bigint | WholeFloat | undefined {
  if (INTEGER.test(token)) return parseUnsafeInteger(token);
  const value = Number(token); // `NaN` for a string or a brace
  return Number.isInteger(value) ? new WholeFloat(value) : undefined;
}

/**
 * Whether `JSON.parse` is guaranteed to preserve every number in the text. This
 * quick check is conservative: it may return `false` for text that is safe.
 */
export function parsesExactly(text: string): boolean {
  return !MANY_DIGITS.test(text) && !WHOLE_FLOAT.test(text);
}

/**
 * Parses JSON, preserving large integers and floats such as `1.0`. A reviver sees
 * numbers only after rounding, so these numbers are first rewritten as strings
 * prefixed with {@linkcode NUMBER_MARK}. The reviver then converts those strings.
 *
 * @param toExact Returns the value of a token, or `undefined` to leave it to
 * `JSON.parse`. It also receives strings and braces, and is not called at all if
 * {@linkcode parsesExactly} accepts the text.
 * @throws {SyntaxError} The text is not JSON.
 */
export function parseExact(
  text: string,
  toExact: (token: string) => unknown = toExactNumber,
): unknown {
  // Parse the original first to validate it. Marking turns numbers into strings,
  // which would make invalid JSON such as `{1.0: 2}` valid.
  const plain: unknown = JSON.parse(text);
  if (parsesExactly(text)) return plain; // fast path
  return replaceTokens(text, plain, toExact);
}

/**
 * Parses JSON so that {@linkcode stringifyExact} writes its numbers as they were
 * typed. A number that JavaScript would write differently becomes a {@linkcode VerbatimNumber}.
 *
 * @param mayRespell Whether such a number may stay a number, as 1.50 may become 1.5.
 * @throws {SyntaxError} The text is not JSON.
 */
export function parseVerbatim(
  text: string,
  mayRespell: (literal: string) => boolean = () => false,
): unknown {
  return replaceTokens(text, JSON.parse(text), (token) => {
    const isNumber = /^[-\d]/.test(token);
    if (!isNumber || String(Number(token)) === token) return undefined;
    if (mayRespell(token)) return undefined;
    return new VerbatimNumber(token);
  });
}

/** @param plain The parsed text, which is the result if no token has another value. */
function replaceTokens(
  text: string,
  plain: unknown,
  toExact: (token: string) => unknown,
): unknown {
  const marked = text.replace(TOKEN, (token) => {
    if (toExact(token) === undefined) return token;
    return JSON.stringify(NUMBER_MARK + token);
  });
  if (marked === text) return plain; // avoid the slow reviver
  return JSON.parse(marked, (_key, value: unknown) => {
    const isMarked = typeof value === "string" && value.startsWith(NUMBER_MARK);
    if (!isMarked) return value;
    // A string of the original text may start with the mark too.
    return toExact(value.slice(NUMBER_MARK.length)) ?? value;
  });
}

/** Like {@linkcode parseExact}, but returns `undefined` if the text is not JSON. */
export function tryParseExact(text: string): unknown {
  return orElse(() => parseExact(text), undefined);
}

/** Like `JSON.stringify`, but writes bigints and whole floats as JSON numbers. */
export function stringifyExact(value: unknown): string {
  try {
    return unmark(JSON.stringify(value)); // several times as fast as with a replacer
  } catch { // probably a bigint; any other error is thrown again below
    return unmark(JSON.stringify(value, markBigint));
  }
}

function markBigint(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? NUMBER_MARK + value : value;
}

/**
 * Returns the prefix of `text` that ends with the closing brace of its first JSON
 * object, or `undefined` if there is no complete object.
 */
export function firstObject(text: string): string | undefined {
  let depth = 0;
  for (const match of text.matchAll(TOKEN)) {
    const [token] = match;
    if (token === "{") depth++;
    if (token !== "}") continue;
    depth--;
    if (depth === 0) return text.slice(0, match.index + 1);
  }
  return undefined;
}
