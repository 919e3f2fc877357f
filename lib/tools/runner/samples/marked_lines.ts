/** Shows an expected and a found line. Marks enclose their difference, and stay in place if a line wraps. */
import { escapeInvisible } from "../../../util/characters.ts";
import type { Difference } from "./difference.ts";
import { excerpt, shorten, shortenStart } from "../../../util/shorten.ts";

/** The most characters before, inside and after the marks. */
const MAX_PART = 150;
const MAX_LINE = 3 * MAX_PART;

export function markedLines(difference: Difference): string[] {
  const { expected, found, allowsMessages } = difference;
  const [must, is] = expected && found
    ? marked(expected, found).map(escapeInvisible)
    : [
      allowsMessages ? "(only messages)" : wholeLine(expected),
      wholeLine(found),
    ];
  return [`expected  ${must}`, `found     ${is}`];
}

/** Shows a line without marks. */
export function wholeLine(line = "(no more output)"): string {
  return escapeInvisible(shorten(line, MAX_LINE)) || "(an empty line)";
}

function marked(one: string, other: string): [string, string] {
  const shorter = Math.min(one.length, other.length);
  let [start, tail] = [0, 0];
  while (start < shorter && one[start] === other[start]) start++;
  while (start + tail < shorter && one.at(-1 - tail) === other.at(-1 - tail)) {
    tail++;
  }
  // The marks enclose whole words, unless those are very long.
  const before = shortenStart(one.slice(0, start), MAX_PART);
  const after = shorten(one.slice(one.length - tail), MAX_PART);
  const opening = before.replace(/[\p{L}\p{Cs}\w]{0,30}$/u, "«$&");
  const closing = after.replace(/^[\p{L}\p{Cs}\w]{0,30}/u, "$&»");
  const mark = (line: string) =>
    opening + shorten(excerpt(line, start, line.length - tail), MAX_PART) +
    closing;
  return [mark(one), mark(other)];
}
