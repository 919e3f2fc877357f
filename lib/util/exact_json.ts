/**
 * Parses and serializes JSON with Maelstrom's number semantics: large integers keep
 * all their digits, and `1.0` is distinct from `1`.
 */
import { parseConverting, stringifyConverting } from "./json.ts";
import { orElse } from "./or_else.ts";
import { VerbatimNumber, WholeFloat } from "./whole_float.ts";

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
/** Matches a brace, or a whole string, so that the braces inside it are skipped. */
const TOKEN = new RegExp(`${JSON_STRING.source}|[{}]`, "g");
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
  const value = Number(token);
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
 * Parses JSON, preserving large integers and floats such as `1.0`.
 *
 * @param toExact Returns the value of a number, or `undefined` to leave it to
 * `JSON.parse`. It is not called at all if {@linkcode parsesExactly} accepts the text.
 * @throws {SyntaxError} The text is not JSON.
 */
export function parseExact(
  text: string,
  toExact: (literal: string) => unknown = toExactNumber,
): unknown {
  if (parsesExactly(text)) return JSON.parse(text); // fast path
  return parseConverting(text, toExact);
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
  return parseConverting(text, (literal) => {
    const isKept = String(Number(literal)) === literal || mayRespell(literal);
    return isKept ? undefined : new VerbatimNumber(literal);
  });
}

/** Like {@linkcode parseExact}, but returns `undefined` if the text is not JSON. */
export function tryParseExact(text: string): unknown {
  return orElse(() => parseExact(text), undefined);
}

/** Like `stringifyJson`, but for bigints of any length, as tested programs may write them. */
export function stringifyExact(value: unknown): string {
  return stringifyConverting(value, String);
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
