/**
 * Shows an expected line above the line that a program printed. The marks « and
 * » enclose their difference. Unlike a caret below, they stay in place if a
 * line wraps.
 */
import { escapeInvisible } from "../../util/characters.ts";
import type { Difference } from "./difference.ts";
import {
  excerpt,
  shorten,
  shortenStart,
} from "../../../testing/util/shorten.ts";

/** The most characters before, inside and after the marks. */
const MAX_PART = 150;
const MAX_LINE = 3 * MAX_PART;
/**
 * Match up to 30 characters of a word at the end or the start of a text.
 * `\p{Cs}` is half of a surrogate pair.
 */
const WORD_AT_END = /[\p{L}\p{Cs}\w]{0,30}$/u;
const WORD_AT_START = /^[\p{L}\p{Cs}\w]{0,30}/u;

/** Returns the two lines to print for a difference. */
export function markedLines(difference: Difference): string[] {
  const [expected, found] = showBoth(difference);
  return [`expected  ${expected}`, `found     ${found}`];
}

function showBoth({ expected, found, allowsMessages }: Difference): string[] {
  if (expected && found) {
    return markDifference(expected, found).map(escapeInvisible);
  }
  const wanted = allowsMessages ? "(only messages)" : wholeLine(expected);
  return [wanted, wholeLine(found)];
}

/** Shows a line without marks. */
export function wholeLine(line?: string): string {
  if (line === undefined) return "(no more output)";
  if (line === "") return "(an empty line)";
  return escapeInvisible(shorten(line, MAX_LINE));
}

function markDifference(expected: string, found: string): string[] {
  const { head, tail } = measureCommonEnds(expected, found);
  // The marks enclose whole words, unless those are very long.
  const before = shortenStart(expected.slice(0, head), MAX_PART)
    .replace(WORD_AT_END, "«$&");
  const after = shorten(expected.slice(expected.length - tail), MAX_PART)
    .replace(WORD_AT_START, "$&»");
  return [expected, found].map((line) => {
    const differing = excerpt(line, head, line.length - tail);
    return before + shorten(differing, MAX_PART) + after;
  });
}

/**
 * Returns the lengths of the common prefix and the common suffix, which don't
 * overlap.
 */
function measureCommonEnds(
  a: string,
  b: string,
): { head: number; tail: number } {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  while (head < shorter && a[head] === b[head]) head++;
  let tail = 0;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return { head, tail };
}
