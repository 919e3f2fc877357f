/** Decides whether a key or a value in a message concerns the failed operations. */
import { canonical } from "../../../util/canonical.ts";
import type { TracedMessage } from "./message.ts";

/** Fields of a message that carry no values. */
export const HEADER_FIELDS: readonly string[] = [
  "type",
  "msg_id",
  "in_reply_to",
];

/** Returns a body without those fields. */
export function dataOf(
  { type: _, msg_id: __, in_reply_to: ___, ...data }: Readonly<
    Record<string, unknown>
  >,
): Record<string, unknown> {
  return data;
}

/** Whether a message has more than its type and its ids. */
export function hasData({ body }: TracedMessage): boolean {
  return Object.keys(dataOf(body)).length > 0;
}

/** Returns a text that only exact copies of a message share, for cases with too little to learn from. */
export function exactContentOf({ body }: TracedMessage): string {
  return canonical([body.type, dataOf(body)]);
}

/** Whether a body contains a value. It may be a key. */
export function contains(body: unknown, value: unknown): boolean {
  const text = typeof value === "string" ? value : canonical(value);
  const isSame = (part: unknown) =>
    isCollection(value) ? canonical(part) === text : part === value;
  const isIn = (part: unknown): boolean =>
    typeof part === typeof value && isSame(part) ||
    isCollection(part) &&
      (Array.isArray(part)
        ? part.some(isIn)
        : Object.entries(part).some(hasIt));
  const hasIt = ([key, inner]: [string, unknown]) =>
    !HEADER_FIELDS.includes(key) && (key === text || isIn(inner));
  return isIn(body);
}

export function isCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/**
 * Whether a body has a value under a key, as in `{"9": [16]}`, `["w", 9, 16]` or
 * `{key: 9, msg: 16}`. Without a value, the key is enough.
 */
export function holds(body: unknown, key: unknown, value?: unknown): boolean {
  if (!isCollection(body)) return false;
  const isList = Array.isArray(body);
  const entries = Object.entries(body).filter(([name]) =>
    !HEADER_FIELDS.includes(name)
  );
  const hasValue = (part: unknown) =>
    value === undefined || contains(part, value) || contains(part, `${value}`);
  const hasValueBeside = (at: number) =>
    entries.some(([, part], i) =>
      (isList ? i > at : i !== at) && hasValue(part)
    );
  return entries.some(([name, part], i) =>
    !isList && name === `${key}` && hasValue(part) ||
    (isCollection(part)
      ? holds(part, key, value)
      : [key, `${key}`].includes(part) && hasValueBeside(i))
  );
}
