/** JSON with numbers as Maelstrom reads them: integers keep all digits, and `1.0` is not `1`. */
import { orElse } from "./or_else.ts";
import { NUMBER_MARK, unmark, WholeFloat } from "./whole_float.ts";

/** Numbers that `JSON.parse` may change have one of these. As one pattern, they are slower. */
const MANY_DIGITS = new RegExp("\\d".repeat(16)); // ten times as fast as \d{16}
const WHOLE_FLOAT = /\d(?:\.0+(?!\d)|[eE][-+\d])/;
/** A string, a number, or a brace of JSON. */
const TOKEN =
  /"[^"\\]*(?:\\.[^"\\]*)*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|[{}]/g;
const INTEGER = /^-?\d+$/;

/** Returns an integer that a number would round as a bigint; `undefined` for any other token. */
export function bigintOf(token: string): bigint | undefined {
  return INTEGER.test(token) && !Number.isSafeInteger(Number(token))
    ? BigInt(token)
    : undefined;
}

/** Returns a number as a bigint or a {@linkcode WholeFloat}; `undefined` if a plain number is exact. */
function exactOf(token: string): bigint | WholeFloat | undefined {
  if (INTEGER.test(token)) return bigintOf(token);
  const value = Number(token);
  return Number.isInteger(value) ? new WholeFloat(value) : undefined;
}

/** Whether a text surely has no number that `JSON.parse` would change. */
export function isPlain(text: string): boolean {
  return !MANY_DIGITS.test(text) && !WHOLE_FLOAT.test(text);
}

/**
 * Parses JSON.
 *
 * @param exact Returns the value of a number that must not become a plain one.
 * @throws {SyntaxError} The text is not JSON.
 */
export function parseExact(
  text: string,
  exact: (token: string) => unknown = exactOf,
): unknown {
  if (isPlain(text)) return JSON.parse(text); // nearly always
  const marked = text.replace(
    TOKEN,
    (token) =>
      exact(token) === undefined ? token : JSON.stringify(NUMBER_MARK + token),
  );
  if (marked === text) return JSON.parse(text);
  return JSON.parse(
    marked,
    (_, value) =>
      typeof value === "string" && value.startsWith(NUMBER_MARK)
        ? exact(value.slice(NUMBER_MARK.length)) ?? value
        : value,
  );
}

/** Like {@linkcode parseExact}, but returns `undefined` if the text is not JSON. */
export function tryParseExact(text: string): unknown {
  return orElse(() => parseExact(text), undefined);
}

/** Formats a value that {@linkcode parseExact} may have returned. */
export function stringifyExact(value: unknown): string {
  try {
    return unmark(JSON.stringify(value)); // several times as fast as with a replacer
  } catch {
    return unmark(JSON.stringify(
      value,
      (_, part) => typeof part === "bigint" ? NUMBER_MARK + part : part,
    ));
  }
}

/** Returns the start of a text, up to the brace that closes its first one; `undefined` if there is none. */
export function firstObject(text: string): string | undefined {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === "{") depth++;
    if (token === "}" && --depth === 0) return text.slice(0, index + 1);
  }
  return undefined;
}
