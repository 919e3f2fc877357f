/** Searches arbitrarily structured message bodies for keys and values. */
import { canonical } from "../../../util/canonical.ts";
import type { TracedMessage } from "./message.ts";

/** The fields of a body that belong to the protocol, and carry no data. */
export const HEADER_FIELDS: readonly string[] = [
  "type",
  "msg_id",
  "in_reply_to",
];

/**
 * Matches a number, unless it follows "n" or "v", as in a node's id ("n1") or a
 * version ("v2").
 */
const KEY_NUMBER = /(?<![nv\d])\d+/;

/** Returns a body without its {@linkcode HEADER_FIELDS}. */
export function dataOf(
  body: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  const { type: _type, msg_id: _id, in_reply_to: _inReplyTo, ...data } = body;
  return data;
}

/** Whether a message has any fields besides the header fields. */
export function hasData({ body }: TracedMessage): boolean {
  return Object.keys(dataOf(body)).length > 0;
}

/**
 * Returns a comparison key that is equal for messages whose bodies differ only
 * in their ids.
 */
export function toExactContentKey({ body }: TracedMessage): string {
  return canonical([body.type, dataOf(body)]);
}

/** Whether a value is an array or another object. */
export function isCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/**
 * Whether a value occurs at any depth of a body, outside of header fields. Keys
 * count, too: both `{ seen: [7] }` and `{ seen: { "7": true } }` contain 7.
 */
export function contains(body: unknown, value: unknown): boolean {
  const valueText = typeof value === "string" ? value : canonical(value);

  function occursIn(part: unknown): boolean {
    if (!isCollection(part)) return part === value;
    if (isCollection(value) && canonical(part) === valueText) return true;
    if (Array.isArray(part)) return part.some(occursIn);
    return Object.entries(part).some(([name, inner]) => {
      if (HEADER_FIELDS.includes(name)) return false;
      return name === valueText || occursIn(inner);
    });
  }

  return occursIn(body);
}

/**
 * Whether a body associates a key with a value, at any depth. For the key 9 and
 * the value 16, it recognizes `{ "9": [16] }`, `["w", 9, 16]` and
 * `{ key: 9, msg: 16 }`. The key and the value may also appear as strings.
 *
 * @param value If omitted, any value matches.
 */
export function containsUnderKey(
  body: unknown,
  key: unknown,
  value?: unknown,
): boolean {
  const isKey = (part: unknown) => part === key || part === `${key}`;
  const hasValue = (part: unknown) =>
    value === undefined || contains(part, value) || contains(part, `${value}`);

  function occursInList(items: unknown[]): boolean {
    return items.some((item, i) => {
      if (isCollection(item)) return occursIn(item);
      // In a list, a value follows its key, as in `["w", 9, 16]`.
      return isKey(item) && items.slice(i + 1).some(hasValue);
    });
  }

  function occursInObject(object: object): boolean {
    const entries = Object.entries(object)
      .filter(([name]) => !HEADER_FIELDS.includes(name));
    const hasValueBeside = (keyField: string) =>
      entries.some(([name, part]) => name !== keyField && hasValue(part));
    return entries.some(([name, part]) => {
      if (isKey(name) && hasValue(part)) return true;
      if (isCollection(part)) return occursIn(part);
      return isKey(part) && hasValueBeside(name);
    });
  }

  function occursIn(part: object): boolean {
    return Array.isArray(part) ? occursInList(part) : occursInObject(part);
  }

  return isCollection(body) && occursIn(body);
}

/**
 * Guesses which of the workload's logs or registers a request to a store is
 * about. Logs and registers have numeric names, so this returns "7" for the key
 * "n1/log/7/0".
 */
export function guessKeyName({ body }: TracedMessage): string | undefined {
  return KEY_NUMBER.exec(canonical(body["key"]))?.[0];
}
