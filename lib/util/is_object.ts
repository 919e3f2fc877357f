import { WholeFloat } from "./whole_float.ts";

/**
 * Whether a value is an object in the sense of JSON. An array is not, and
 * neither is a {@linkcode WholeFloat}, which stands for a number such as `1.0`.
 */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value) &&
    !(value instanceof WholeFloat);
}
