/** Copies values as a message between nodes would. */
import { parseJson } from "./json.ts";
import { toJson } from "./to_json.ts";

/** Deeper values take the slow way, which detects cycles and needs less of the stack. */
const MAX_PLAIN_DEPTH = 100;

const NOT_PLAIN = Symbol("not plain");

/**
 * Returns a value as the receiver of a message would see it: a deep copy in which
 * a `Date` is a string, a small bigint is a number, and fields that are `undefined` are missing.
 * A value that JSON omits, such as a function, becomes `undefined`.
 *
 * @param name Names the value in errors.
 * @throws {TypeError} JSON can't represent the value: see {@linkcode toJson}.
 */
export function copyJson<T>(value: T, name: string = "value"): T {
  const copy = copyIfPlain(value, 0);
  if (copy !== NOT_PLAIN) return copy as T;
  const json = toJson(value, name);
  return json === undefined ? undefined as T : parseJson(json);
}

/**
 * Copies a value that JSON would leave as it is, and returns `NOT_PLAIN` for any
 * other. This is several times as fast as writing and parsing its text.
 */
function copyIfPlain(value: unknown, depth: number): unknown {
  if (typeof value !== "object" || value === null) {
    return isPlainPrimitive(value) ? value : NOT_PLAIN;
  }
  if (depth === MAX_PLAIN_DEPTH || "toJSON" in value) return NOT_PLAIN;
  if (Array.isArray(value)) return copyItems(value, depth + 1);
  if (Object.getPrototypeOf(value) !== Object.prototype) return NOT_PLAIN;
  return copyFields(value as Record<string, unknown>, depth + 1);
}

function isPlainPrimitive(value: unknown): boolean {
  if (Number.isFinite(value)) return !Object.is(value, -0);
  return typeof value === "string" || typeof value === "boolean" ||
    value === null;
}

function copyItems(items: readonly unknown[], depth: number): unknown {
  const copy: unknown[] = [];
  for (const item of items) {
    const itemCopy = copyIfPlain(item, depth);
    if (itemCopy === NOT_PLAIN) return NOT_PLAIN;
    copy.push(itemCopy);
  }
  return copy;
}

function copyFields(fields: Record<string, unknown>, depth: number): unknown {
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(fields)) {
    const fieldCopy = copyIfPlain(fields[key], depth);
    // Assigning to `__proto__` may set the prototype instead of a field.
    if (fieldCopy === NOT_PLAIN || key === "__proto__") return NOT_PLAIN;
    copy[key] = fieldCopy;
  }
  return copy;
}
