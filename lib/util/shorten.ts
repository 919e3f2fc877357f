/**
 * Truncates node output without leaking secrets. Reports redact a secret by
 * searching for its full value, so they would miss a secret that was cut in half.
 * These functions therefore redact any secret that spans a cut. The redaction
 * mark and the ellipsis can make a result longer than the requested length.
 */
import { HIDDEN, listSpellings } from "./secrets.ts";

/**
 * The secrets registered in this thread. This is module state because text is
 * truncated in many places that have no access to the run's options.
 */
const secrets = new Set<string>();

/**
 * Registers the values of environment variables as secrets that truncation must not
 * split. They stay registered for the lifetime of the thread.
 */
export function registerSecrets(
  env: Readonly<Record<string, string | undefined>> = {},
): void {
  for (const [name, value] of Object.entries(env)) {
    if (!value) continue;
    const spellings = listSpellings(value);
    // A value too short to redact on its own is only protected as `NAME=value`.
    if (spellings.length === 0) secrets.add(`${name}=${value}`);
    for (const spelling of spellings) secrets.add(spelling);
  }
}

/**
 * Like `text.slice(from, to)`, but redacts any secret that spans either boundary.
 * The indices must not be negative.
 */
export function excerpt(
  text: string,
  from: number,
  to: number = text.length,
): string {
  // Move each boundary inwards, past any secret that it would split.
  const start = findSecretRangeAt(text, from)?.to ?? from;
  const end = findSecretRangeAt(text, to)?.from ?? to;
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

/** Returns the range covered by all secrets that span the index `cut`, if any do. */
function findSecretRangeAt(
  text: string,
  cut: number,
): { from: number; to: number } | undefined {
  let from = cut;
  let to = cut;
  for (const secret of secrets) {
    // Each side of this window is too short for the secret, so any match spans the cut.
    const start = Math.max(0, cut - secret.length + 1);
    const nearbyText = text.slice(start, cut + secret.length - 1);
    const firstMatch = nearbyText.indexOf(secret);
    if (firstMatch === -1) continue;
    from = Math.min(from, start + firstMatch);
    // A secret such as "abab" can overlap itself, so the last match may end later.
    to = Math.max(to, start + nearbyText.lastIndexOf(secret) + secret.length);
  }
  return from < to ? { from, to } : undefined;
}
