/**
 * Recognizes a client's write inside a message between nodes. Terms and indices
 * are small numbers, too, so a key and a value count only if they stand together
 * as they do in a request, or in a map of all keys.
 */
import { isCollection } from "./relevance.ts";

/** Matches a name such as "key", "Key", "op_key" or "k". */
const KEY_NAME = /key$|^k$/i;
/** Matches the name of a written value, such as "value", "val", "v", or the "to" of a `cas`. */
const VALUE_NAME = /val(ue)?$|^(v|to)$/i;
/** Matches the first item of a write in the form of a list, as in `["append", 9, 16]`. */
const WRITE_VERB = /^(w|write|append|put|set)$/i;

/** A value, and the key to which a client has written or appended it. */
export interface Written {
  key: unknown;
  value: unknown;
}

/** Whether some data has a write at any depth, or as JSON in a string. */
export function hasWrite(data: unknown, write: Written): boolean {
  if (typeof data === "string") return hasWrite(parseJson(data), write);
  if (!isCollection(data)) return false;
  return isWrite(data, write) ||
    Object.values(data).some((part) => hasWrite(part, write));
}

function isWrite(data: object, { key, value }: Written): boolean {
  if (Array.isArray(data)) {
    const [verb, ...operands] = data;
    return typeof verb === "string" && WRITE_VERB.test(verb) &&
      isSame(operands[0], key) && isSame(operands[1], value);
  }
  const fields = Object.entries(data);
  const hasField = (pattern: RegExp, wanted: unknown) =>
    fields.some(([name, part]) => pattern.test(name) && isSame(part, wanted));
  const mapsKeyToValue = fields.some(([name, part]) =>
    name === `${key}` && [part].flat().includes(value)
  );
  return mapsKeyToValue ||
    (hasField(KEY_NAME, key) && hasField(VALUE_NAME, value));
}

/**
 * A node may turn the workload's numbers into strings. It may also wrap them, as
 * in `{ item: 4, version: 1 }` or `{ "4": true }`.
 */
function isSame(part: unknown, wanted: unknown): boolean {
  if (!isCollection(part)) return `${part}` === `${wanted}`;
  const [name, item] = Object.entries(part)[0] ?? [];
  return isSame(item === true ? name : item, wanted);
}

/** Returns the list or the object in a string, if it has one. */
function parseJson(text: string): unknown {
  if (!/^[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
