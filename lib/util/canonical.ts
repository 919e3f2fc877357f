/** Comparable text for JSON values. */
import { isObject } from "./is_object.ts";
import { NUMBER_MARK, unmark } from "./whole_float.ts";

/**
 * Returns a text that is the same for equal values, regardless of the order of
 * objects' keys. Integers that a number would round may be bigints.
 */
export function canonical(value: unknown): string {
  return canonicalStart(value, Infinity);
}

/**
 * A faster {@linkcode canonical} for callers that show only the first `length`
 * characters. Those are the same, and the result exceeds `length` if the full text
 * does. The rest may lack items of long lists.
 */
export function canonicalStart(value: unknown, length: number): string {
  if (typeof value === "number") return String(value); // the most frequent case
  // Each item takes at least one character, so `length` items are enough.
  const json = JSON.stringify(normalize(value, length));
  return unmark(json ?? "null"); // `undefined` has no JSON
}

/**
 * Copies a value, sorts the keys of its objects, and shortens its lists. This is one
 * function, because each further stack frame would lower the depth that it can handle.
 */
function normalize(value: unknown, maxItems: number): unknown {
  if (typeof value === "bigint") return NUMBER_MARK + value;
  if (Array.isArray(value)) {
    const items = value.length > maxItems ? value.slice(0, maxItems) : value;
    // Long lists usually have only numbers, and then need no copy.
    if (items.every((item) => typeof item === "number")) return items;
    return items.map((item) => normalize(item, maxItems));
  }
  if (!isObject(value)) return value;
  if (typeof value["toJSON"] === "function") {
    return normalize(value["toJSON"](), maxItems);
  }
  const keys = Object.keys(value).sort();
  return Object.fromEntries(
    keys.map((key) => [key, normalize(value[key], maxItems)]),
  );
}
