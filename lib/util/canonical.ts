/** Comparable text for JSON values. */
import { NUMBER_MARK, unmark } from "./whole_float.ts";

/**
 * Returns a text that is the same for equal values, regardless of the order of
 * objects' keys. Integers that a number would round may be bigints.
 */
export function canonical(value: unknown): string {
  return canonicalStart(value, Infinity);
}

/** Returns a text that is like {@linkcode canonical}'s up to a length, and is longer if that is. It is fast for long lists. */
export function canonicalStart(value: unknown, length: number): string {
  if (typeof value === "number") return String(value); // the most frequent case
  return unmark(JSON.stringify(sorted(value, length)) ?? "null");
}

/** Copies a value with its keys in order, and with no more items in a list than can fit into a length. */
function sorted(value: unknown, length: number): unknown {
  if (typeof value === "bigint") return NUMBER_MARK + value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    const start = value.length > length ? value.slice(0, length) : value;
    return start.every((item) => typeof item === "number")
      ? start
      : start.map((item) => sorted(item, length));
  }
  const fields = value as Record<string, unknown>;
  if (typeof fields["toJSON"] === "function") {
    return sorted(fields["toJSON"](), length);
  }
  return Object.fromEntries(
    Object.keys(fields).sort().map((key) => [key, sorted(fields[key], length)]),
  );
}
