/** JSON whose integers keep all digits: those that a number would round are bigints. */

/** The shortest run of digits that a number may round. */
const LONG_INTEGER = /\d{16}/;
/** A string, or a number, of JSON. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
/** Stands before the digits of a bigint in a string. */
const MARK = "\0integer ";
const MARKED = /"\\u0000integer (-?\d+)"/g;

/**
 * Parses JSON.
 *
 * @param text The text.
 * @throws {SyntaxError} It is not JSON.
 */
export function parseExact(text: string): unknown {
  if (!LONG_INTEGER.test(text)) return JSON.parse(text); // nearly always
  const marked = text.replace(
    TOKEN,
    (token) =>
      /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token))
        ? `"\\u0000integer ${token}"`
        : token,
  );
  return JSON.parse(
    marked,
    (_, value) =>
      typeof value === "string" && value.startsWith(MARK)
        ? BigInt(value.slice(MARK.length))
        : value,
  );
}

/**
 * Formats a value that {@linkcode parseExact} may have returned.
 *
 * @param value The value.
 */
export function stringifyExact(value: unknown): string {
  let isMarked = false;
  const text = JSON.stringify(value, (_, part) => {
    if (typeof part !== "bigint") return part;
    isMarked = true;
    return MARK + part;
  });
  return isMarked ? text.replace(MARKED, "$1") : text;
}
