/**
 * Cuts the texts that come from a node. A report can only hide whole secrets,
 * so each cut first hides a secret that it would split.
 */
import { HIDDEN, listSpellings } from "./secrets.ts";

/** The secrets of this thread's runs. Texts are cut at every stage of a run, and few of those know its options. */
const secrets = new Set<string>();

/** From now on, no cut in this thread leaves a part of these variables' values. */
export function protectFromCuts(
  env: Readonly<Record<string, string | undefined>> = {},
): void {
  for (const [name, value] of Object.entries(env)) {
    if (!value) continue;
    const spellings = listSpellings(value);
    // A short value has no spellings of its own, and is a secret only after its name.
    if (spellings.length === 0) secrets.add(`${name}=${value}`);
    for (const spelling of spellings) secrets.add(spelling);
  }
}

/**
 * Like `text.slice(from, to)`, but it hides a secret that either end would split.
 * The positions must not be negative.
 */
export function excerpt(
  text: string,
  from: number,
  to: number = text.length,
): string {
  const start = secretAcross(text, from)?.to ?? from;
  const end = secretAcross(text, to)?.from ?? to;
  const isInsideSecret = start > end;
  if (isInsideSecret) return HIDDEN;
  const before = start > from ? HIDDEN : "";
  const after = end < to ? HIDDEN : "";
  return before + text.slice(start, end) + after;
}

/** Keeps the start of a long text, and marks the cut. */
export function shorten(text: string, length: number): string {
  return text.length > length ? `${excerpt(text, 0, length)}…` : text;
}

/** Keeps the end of a long text, and marks the cut. */
export function shortenStart(text: string, length: number): string {
  return text.length > length
    ? `…${excerpt(text, text.length - length)}`
    : text;
}

/** Keeps both ends of a long text. */
export function shortenMiddle(text: string, eachEnd: number): string {
  if (text.length <= 2 * eachEnd) return text;
  return excerpt(text, 0, eachEnd) + shortenStart(text, eachEnd);
}

/** Returns the range of the secrets that begin before a position, and end after it. */
function secretAcross(
  text: string,
  cut: number,
): { from: number; to: number } | undefined {
  let from = cut;
  let to = cut;
  for (const secret of secrets) {
    // Each side of this window is too short for the secret, so any match spans the cut.
    const start = Math.max(0, cut - secret.length + 1);
    const around = text.slice(start, cut + secret.length - 1);
    const first = around.indexOf(secret);
    if (first === -1) continue;
    from = Math.min(from, start + first);
    to = Math.max(to, start + around.lastIndexOf(secret) + secret.length);
  }
  return from < to ? { from, to } : undefined;
}
