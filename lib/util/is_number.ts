import { WholeFloat } from "./whole_float.ts";

/**
 * Whether a value is a number in the sense of JSON. Parsing a message exactly
 * yields a bigint for a large integer, and a {@linkcode WholeFloat} for `1.0`.
 */
export function isNumber(
  value: unknown,
): value is number | bigint | WholeFloat {
  return typeof value === "number" || typeof value === "bigint" ||
    value instanceof WholeFloat;
}
