/** Decides whether a key or a value in a message concerns the failed operations. */
import { canonical } from "../../util/canonical.ts";

/** Fields of a message that carry no values. */
export const ENVELOPE: readonly string[] = ["type", "msg_id", "in_reply_to"];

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
    !ENVELOPE.includes(key) && (key === text || isIn(inner));
  return isIn(body);
}

export function isCollection(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
