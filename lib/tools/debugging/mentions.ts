/** Finds the places at which a message or a log line mentions a value or a key. */
import { isClient } from "../../testing/causes/messages/message.ts";
import {
  contains,
  isCollection,
} from "../../testing/causes/messages/relevance.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { canonical } from "../../util/canonical.ts";
import { parseUnsafeInteger } from "../../util/exact_json.ts";

/** The value of `--value`. */
export interface WantedValue {
  text: string;
  /** Finds the value in a log line. */
  pattern: RegExp;
  /**
   * The JSON values to look for in a message: the text and, for an integer, the
   * number.
   */
  forms: readonly unknown[];
}

/** The possible first items of a transaction's step, such as `["w", 9, 16]`. */
const STEP_TYPES: readonly unknown[] = ["r", "w", "append"];

/**
 * Whether a value that a client added to a set appears in the message numbered
 * `m` only by coincidence, for example as a counter or an id.
 */
export function isCoincidence(
  value: string,
  m: number,
  table: MessageTable,
): boolean {
  const { values } = table;
  const message = table.at(m);
  if (!message || !values.has(value)) return false;
  if (values.findCarriers(value).has(message)) return false;
  const { dest, body } = message;
  if (isClient(dest)) {
    // A read returns its values in "messages" for a broadcast, and else in "value".
    const readValues = [body["messages"], body["value"]].flat().map(String);
    return !contains(readValues, value);
  }
  // The message has the value in no field that is known to carry values. That
  // is a coincidence if such fields are known at all, and if the message's type
  // has no other field that may carry values.
  const knowsValueFields = values.isTraceable && values.valueFields.length > 0;
  const mayCarryValues = !table.isAcknowledgement(message) &&
    values.unconfirmedFields.some(({ field }) => field.type === body.type);
  return knowsValueFields && !mayCarryValues;
}

/** Prepares the text of `--value` for searches in messages and log lines. */
export function parseValue(text: string): WantedValue {
  const isInteger = /^-?\d+$/.test(text);
  const forms = isInteger
    ? [parseUnsafeInteger(text) ?? Number(text), text]
    : [text];
  return { text, pattern: wordPattern(text), forms };
}

/**
 * Collects the keys that a message body mentions: the values of the fields
 * `key` and `keys`, the property names of nested maps such as `offsets`, and
 * the keys in a transaction's steps.
 */
export function keysIn(value: unknown, depth = 0): string[] {
  if (!isCollection(value)) return [];
  if (Array.isArray(value)) {
    const [type, key] = value;
    if (STEP_TYPES.includes(type)) return [String(key)];
    return value.flatMap((item) => keysIn(item, depth + 1));
  }
  return Object.entries(value).flatMap(([field, inner]) => {
    if (field === "key" || field === "keys") {
      return [inner].flat().map(canonical);
    }
    const innerKeys = keysIn(inner, depth + 1);
    // At depth 0, the fields are those of the protocol, such as `type`, rather
    // than keys.
    return depth > 0 ? [field, ...innerKeys] : innerKeys;
  });
}

/** Matches a text that is not part of a longer word or number: 7 in "log_7", but not in "n7", "17" or "0.7". */
export function wordPattern(text: string): RegExp {
  const escaped = text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return new RegExp(`(?<![a-zA-Z\\d]|\\d\\.)${escaped}(?![a-zA-Z\\d]|\\.\\d)`);
}
