/** Comparable text for JSON values. */
import { NUMBER_MARK, unmark } from "./whole_float.ts";

/**
 * Returns a text that is the same for equal values, regardless of the order of
 * objects' keys. Integers that a number would round may be bigints.
 */
export function canonical(value: unknown): string {
  if (typeof value === "number") return String(value); // the most frequent case
  if (typeof value === "bigint") return String(value);
  const text = JSON.stringify(value, (_, part) => {
    if (typeof part === "bigint") return NUMBER_MARK + part;
    if (typeof part !== "object" || part === null || Array.isArray(part)) {
      return part;
    }
    return Object.fromEntries(
      Object.entries(part).sort(([a], [b]) => a < b ? -1 : 1),
    );
  });
  return text === undefined ? "null" : unmark(text);
}
