/** Serializes JSON values in a canonical form, so that they compare as strings. */
import { isObject } from "./is_object.ts";
import { isRawJson, SOURCE_JSON } from "./source_json.ts";

/**
 * Serializes a value as JSON with sorted object keys, so that equal values produce
 * equal strings. Bigints are written as plain integers.
 */
export function canonical(value: unknown): string {
  return canonicalStart(value, Infinity);
}

/**
 * A faster {@linkcode canonical} for callers that show only a prefix. The first
 * `length` characters match the full serialization, but later array items may be
 * omitted. If the full serialization is longer than `length`, so is the result.
 */
export function canonicalStart(value: unknown, length: number): string {
  if (typeof value === "number") return String(value); // fast path
  // Each item takes at least one character, so `length` items are enough.
  const json = JSON.stringify(normalize(value, length));
  return json ?? "null"; // `JSON.stringify` may return `undefined`
}

/**
 * Prepares a value for `JSON.stringify`: sorts object keys, converts bigints, and
 * truncates arrays to `maxItems`. The input is not modified.
 *
 * This is deliberately a single function. Helpers would add stack frames at each
 * level of recursion, so deeply nested values would overflow the stack sooner.
 */
function normalize(value: unknown, maxItems: number): unknown {
  if (typeof value === "bigint") return SOURCE_JSON.rawJSON(String(value));
  if (Array.isArray(value)) {
    const items = value.length > maxItems ? value.slice(0, maxItems) : value;
    // Fast path: long arrays usually hold only numbers, which need no changes.
    if (items.every((item) => typeof item === "number")) return items;
    return items.map((item) => normalize(item, maxItems));
  }
  if (!isObject(value) || isRawJson(value)) return value;
  if (typeof value["toJSON"] === "function") {
    return normalize(value["toJSON"](), maxItems);
  }
  const keys = Object.keys(value).sort();
  return Object.fromEntries(
    keys.map((key) => [key, normalize(value[key], maxItems)]),
  );
}
