/**
 * Truncates node output without leaking secrets. Nobody could recognize the
 * remains of a secret after a cut, so these functions hide any secret that spans
 * one. The placeholder and the ellipsis can make a result longer than the
 * requested length.
 */
import { HIDDEN, Hider } from "./secrets.ts";

/** The number of characters beyond a cut that are enough to recognize a secret, even if it is escaped. */
const CONTEXT_LENGTH = 500;

/**
 * The secrets registered in this thread. This is module state because text is
 * truncated in many places that have no access to the run's options.
 */
let hider: Hider | undefined;

/**
 * Registers the values of environment variables as secrets that truncation must not
 * split. They stay registered for the lifetime of the thread.
 */
export function registerSecrets(
  env: Readonly<Record<string, string | undefined>> = {},
): void {
  for (const [name, value] of Object.entries(env)) {
    if (!value) continue;
    hider ??= new Hider([]);
    hider.add({ name, value });
  }
}

/**
 * Like `text.slice(from, to)`, but hides any secret that spans either boundary.
 * The indices must not be negative.
 */
export function excerpt(
  text: string,
  from: number,
  to: number = text.length,
): string {
  const isCut = from > 0 || to < text.length;
  if (!hider || !isCut) return text.slice(from, to);
  const offset = Math.max(0, from - CONTEXT_LENGTH);
  const ranges = hider.find(text.slice(offset, to + CONTEXT_LENGTH), true);
  // Move each boundary inwards, past any secret that it would split.
  let start = from;
  let end = to;
  for (const range of ranges) {
    const [first, last] = [offset + range.from, offset + range.to];
    if (first < from && from < last) start = last;
    if (first < to && to < last) end = first;
  }
  const isInsideSecret = start > end;
  if (isInsideSecret) return HIDDEN;
  const before = start > from ? HIDDEN : "";
  const after = end < to ? HIDDEN : "";
  return before + text.slice(start, end) + after;
}

/** Truncates text to its first `length` characters, marking a cut with an ellipsis. */
export function shorten(text: string, length: number): string {
  return text.length > length ? `${excerpt(text, 0, length)}…` : text;
}

/** Truncates text to its last `length` characters, marking a cut with an ellipsis. */
export function shortenStart(text: string, length: number): string {
  return text.length > length
    ? `…${excerpt(text, text.length - length)}`
    : text;
}

/**
 * Keeps `lengthPerEnd` characters at each end, and replaces the rest with an
 * ellipsis.
 */
export function shortenMiddle(text: string, lengthPerEnd: number): string {
  if (text.length <= 2 * lengthPerEnd) return text;
  return excerpt(text, 0, lengthPerEnd) + shortenStart(text, lengthPerEnd);
}
