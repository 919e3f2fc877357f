/**
 * Reads and writes JSON whose integers keep all their digits. An integer that a
 * JavaScript number would change is a bigint. Every other number is a number.
 */
import { findNumber, hasLongNumber, MIN_UNSAFE_DIGITS } from "./json_scan.ts";
import { parseLargeJson, stringifyDeepJson } from "./large_json.ts";
import { SOURCE_JSON } from "./source_json.ts";

/** The maximum number of digits of a bigint, whose conversion takes more than linear time. */
export const MAX_INTEGER_DIGITS = 1000;
const LEAST_REFUSED_INTEGER = 10n ** BigInt(MAX_INTEGER_DIGITS);

const INTEGER = /^-?\d+$/;

/** JSON of this length has at most 1,000 levels, which leaves a reviver enough stack. */
const MAX_REVIVED_LENGTH = 2000;

/** Whether a JSON number is an integer that JavaScript would write with other digits. */
export function needsBigint(literal: string): boolean {
  return literal.length >= MIN_UNSAFE_DIGITS && INTEGER.test(literal) &&
    String(Number(literal)) !== literal;
}

/**
 * Like `JSON.parse`, but returns a bigint for each integer that needs one. It doesn't
 * limit the digits, so check JSON from other programs with `decode`.
 */
// deno-lint-ignore no-explicit-any -- as for `JSON.parse`, the caller knows the type
export function parseJson(json: string): any {
  if (!hasLongNumber(json)) return JSON.parse(json); // fast path
  return parseConverting(
    json,
    (literal) => needsBigint(literal) ? BigInt(literal) : undefined,
  );
}

/**
 * Parses JSON, and converts numbers from their text.
 *
 * @param convert Returns a number's value, or `undefined` for the usual one.
 */
export function parseConverting(
  json: string,
  convert: (literal: string) => unknown,
): unknown {
  if (json.length > MAX_REVIVED_LENGTH) return parseLargeJson(json, convert);
  const isConverted = (literal: string) => convert(literal) !== undefined;
  if (!findNumber(json, isConverted)) return JSON.parse(json); // a reviver is slow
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
  return stringifyConverting(value, toLimitedLiteral);
}

function toLimitedLiteral(integer: bigint): string {
  const size = integer < 0n ? -integer : integer;
  if (size < LEAST_REFUSED_INTEGER) return String(integer);
  throw new RangeError(`a bigint has more than ${MAX_INTEGER_DIGITS} digits`);
}

/** Like `JSON.stringify`, but writes each bigint as the literal that `convert` returns. */
export function stringifyConverting(
  value: unknown,
  convert: (integer: bigint) => string,
): string {
  try {
    return JSON.stringify(value); // several times as fast as with a replacer
  } catch {
    // Unless the cause is a bigint or the stack, the next attempt fails in the same way.
  }
  try {
    return JSON.stringify(
      value,
      (_key, field: unknown) =>
        typeof field === "bigint" ? SOURCE_JSON.rawJSON(convert(field)) : field,
    );
  } catch (error) {
    if (error instanceof RangeError) return stringifyDeepJson(value, convert);
    throw error;
  }
}
