/**
 * Tests for the JSON type of a value that `parseExact` has parsed. It yields a
 * bigint for a large integer and a {@linkcode WholeFloat} for `1.0`, so `typeof`
 * would give the wrong answer.
 */
import { isObject } from "../../util/is_object.ts";
import { VerbatimNumber, WholeFloat } from "../../util/whole_float.ts";

export function isJsonNumber(
  value: unknown,
): value is number | bigint | WholeFloat {
  return typeof value === "number" || typeof value === "bigint" ||
    value instanceof WholeFloat;
}

export function isJsonObject(value: unknown): value is Record<string, unknown> {
  return isObject(value) &&
    !(value instanceof WholeFloat || value instanceof VerbatimNumber);
}
