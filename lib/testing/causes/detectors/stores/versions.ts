/**
 * Parses and compares versions: the values that nodes have stored under a key.
 * Each program has its own format. For example, a sum may be `5`,
 * `{ "sum": 5, "by": "n1" }`, or either of these encoded as a JSON string.
 */
import { canonical } from "../../../../util/canonical.ts";
import { isObject } from "../../../../util/is_object.ts";
import { isTooDeep } from "../../../util/json_depth.ts";
import { orElse } from "../../../../util/or_else.ts";
import { isNumeric } from "../../messages/fields.ts";
import { isCollection } from "../../messages/relevance.ts";
import { isBuiltInProblem, type Subject } from "../../messages/subject.ts";

/** Whether two values are equal as JSON. `undefined` equals `null`. */
export function areEqual(a: unknown, b: unknown): boolean {
  return canonical(a) === canonical(b);
}

/** Whether the problem is a counter's wrong sum. */
export function isAboutCounter(subject: Subject): boolean {
  return isBuiltInProblem(subject, "counter");
}

/**
 * Whether two versions are equivalent. For a counter, only the numbers that
 * they contain are compared.
 */
export function areEquivalent(
  a: unknown,
  b: unknown,
  subject: Subject,
): boolean {
  return isAboutCounter(subject)
    ? areEqual(extractNumbers(a), extractNumbers(b))
    : areEqual(a, b);
}

/**
 * Parses a JSON-encoded string, unless it is nested too deeply. Returns any
 * other version unchanged.
 */
export function decode(version: unknown): unknown {
  if (typeof version !== "string" || isTooDeep(version)) return version;
  return orElse(() => JSON.parse(version), version);
}

/**
 * Whether a version holds entries, as a log or a set does. A primitive or a flat
 * record, such as `{ offset: 3 }`, holds none.
 */
export function holdsEntries(version: unknown): boolean {
  const value = decode(version);
  if (Array.isArray(value)) return true;
  return isObject(value) && Object.entries(value).some(isEntryField);
}

/** Whether two versions are objects with the same names of fields. */
export function haveSameFields(a: unknown, b: unknown): boolean {
  const [first, second] = [decode(a), decode(b)];
  if (!isObject(first) || !isObject(second)) return false;
  return areEqual(Object.keys(first).sort(), Object.keys(second).sort());
}

/**
 * Decodes a version. If it holds entries, drops its other fields: for example,
 * `{ items: [7], length: 1 }` becomes `{ items: [7] }`.
 */
export function stripMetadata(version: unknown): unknown {
  const value = decode(version);
  if (!isObject(value)) return value;
  const entryFields = Object.entries(value).filter(isEntryField);
  return entryFields.length > 0 ? Object.fromEntries(entryFields) : value;
}

/** Entries are in nested collections, or under numeric keys such as offsets. */
function isEntryField([name, value]: [string, unknown]): boolean {
  return isCollection(value) || isNumeric(name);
}

/**
 * Returns all numbers in a version. They are sorted by field name, so that
 * versions with the same fields can be compared position by position.
 */
export function extractNumbers(version: unknown): number[] {
  const value = decode(version);
  if (typeof value === "number") return [value];
  if (!isCollection(value)) return [];
  return Object.entries(value)
    .sort(([a], [b]) => a < b ? -1 : 1)
    .flatMap(([, part]) => extractNumbers(part));
}
