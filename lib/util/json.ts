/**
 * Reads and writes JSON whose integers keep all their digits. An integer that a
 * JavaScript number would change is a bigint. Every other number is a number.
 */
import { findNumber, hasLongNumber } from "./json_scan.ts";

/**
 * The maximum number of digits of a bigint, whose conversion takes more than linear
 * time. Jackson, which reads Maelstrom's JSON, has the same limit.
 */
export const MAX_INTEGER_DIGITS = 1000;
const LEAST_REFUSED_INTEGER = 10n ** BigInt(MAX_INTEGER_DIGITS);

const INTEGER = /^-?\d+$/;

/** The parts of ES2026's `JSON` that TypeScript doesn't declare. */
interface JsonWithSource {
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: Context) => unknown,
  ): unknown;
  rawJSON(text: string): object;
  isRawJSON(value: unknown): boolean;
}

/** What a reviver learns about a value. Only primitives have a source. */
interface Context {
  source: string;
}

/** `JSON`, with its access to the text of numbers. */
export const SOURCE_JSON = JSON as unknown as JsonWithSource;

/** Whether a JSON number is an integer that JavaScript would write with other digits. */
export function needsBigint(literal: string): boolean {
  const number = Number(literal);
  return !Number.isSafeInteger(number) && INTEGER.test(literal) &&
    String(number) !== literal;
}

/** Whether {@linkcode parseJson} finds a bigint in some JSON. */
export function hasBigint(json: string): boolean {
  return hasLongNumber(json) && findNumber(json, needsBigint) !== undefined;
}

/**
 * Like `JSON.parse`, but returns a bigint for each integer that needs one. It doesn't
 * limit the digits, so check JSON from other programs with `decode`.
 */
// deno-lint-ignore no-explicit-any -- as for `JSON.parse`, the caller knows the type
export function parseJson(json: string): any {
  if (!hasBigint(json)) return JSON.parse(json); // fast path
  return parseConverting(
    json,
    (literal) => needsBigint(literal) ? BigInt(literal) : undefined,
  );
}

/**
 * Parses JSON, and converts numbers from their text. This takes 1 µs for each value,
 * which is up to 50 times as long as a plain `JSON.parse`. It is also recursive, and
 * runs out of stack at about 3,000 levels.
 *
 * @param convert Returns a number's value, or `undefined` for the usual one.
 */
export function parseConverting(
  json: string,
  convert: (literal: string) => unknown,
): unknown {
  return SOURCE_JSON.parse(
    json,
    (_key, value, { source }) =>
      typeof value === "number" ? convert(source) ?? value : value,
  );
}

/**
 * Like `JSON.stringify`, but writes a bigint with all its digits. Like that function,
 * it returns `undefined` for a value that JSON omits, despite its type.
 *
 * @throws {RangeError} A bigint has more than {@linkcode MAX_INTEGER_DIGITS} digits.
 */
export function stringifyJson(value: unknown): string {
  return stringifyConverting(value, (integer) => {
    const size = integer < 0n ? -integer : integer;
    if (size < LEAST_REFUSED_INTEGER) return String(integer);
    throw new RangeError(`a bigint has more than ${MAX_INTEGER_DIGITS} digits`);
  });
}

/** Like `JSON.stringify`, but writes each bigint as the literal that `convert` returns. */
export function stringifyConverting(
  value: unknown,
  convert: (integer: bigint) => string,
): string {
  try {
    return JSON.stringify(value); // several times as fast as with a replacer
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    // The cause is a bigint, or else the error is thrown again.
    return JSON.stringify(
      value,
      (_key, field: unknown) =>
        typeof field === "bigint" ? SOURCE_JSON.rawJSON(convert(field)) : field,
    );
  }
}
