/** Shortens a message's fields to one line, but keeps the values that matter. */
import {
  contains,
  ENVELOPE,
  isCollection,
} from "../../diagnosis/messages/relevance.ts";
import { shown } from "../../diagnosis/words/phrases.ts";

/** A list or a map with more entries is shortened. */
const MAX_ENTRIES = 4;
const MAX_DEPTH = 4;
const MAX_SCALAR = 40;

/** Formats a body without its type and ids, such as `messages: [7, and 96 more]`. */
export function briefFields(body: object, values: readonly unknown[]): string {
  const fields = Object.entries(body).filter(([key]) =>
    !ENVELOPE.includes(key)
  );
  return entriesText(Object.fromEntries(fields), values, 0);
}

function entriesText(
  collection: object,
  values: readonly unknown[],
  depth: number,
): string {
  const isList = Array.isArray(collection);
  const entries = Object.entries(collection);
  const matters = ([key, part]: [string, unknown]) =>
    values.some((value) => contains(isList ? [part] : { [key]: part }, value));
  // A message's own fields are all kept.
  const isShort = depth === 0 || entries.length <= MAX_ENTRIES;
  const wanted = isShort ? entries : entries.filter(matters);
  const kept = (wanted.length > 0 ? wanted : entries)
    .slice(0, depth === 0 ? 3 * MAX_ENTRIES : isShort ? MAX_ENTRIES : 3);
  const rest = entries.length - kept.length;
  return [
    ...kept.map(([key, part]) =>
      (isList ? "" : `${key.slice(0, MAX_SCALAR)}: `) +
      partText(part, values, depth + 1)
    ),
    ...rest > 0 ? [`and ${rest} more`] : [],
  ].join(", ");
}

function partText(
  part: unknown,
  values: readonly unknown[],
  depth: number,
): string {
  if (!isCollection(part)) return shown(part, MAX_SCALAR);
  const text = depth > MAX_DEPTH ? "…" : entriesText(part, values, depth);
  return Array.isArray(part) ? `[${text}]` : `{${text}}`;
}
