/** Shows an expected and a found line. Marks enclose their difference, and stay in place if a line wraps. */
import type { Difference } from "./difference.ts";

/** The most characters before, inside and after the marks. */
const MAX_PART = 150;
const MAX_LINE = 3 * MAX_PART;

export function markedLines({ expected, found }: Difference): string[] {
  const [must, is] = expected && found
    ? marked(expected, found)
    : [whole(expected), whole(found)];
  return [`expected  ${visible(must)}`, `found     ${visible(is)}`];
}

function whole(line = "(no more output)"): string {
  return startOf(line, MAX_LINE) || "(an empty line)";
}

function marked(one: string, other: string): [string, string] {
  const shorter = Math.min(one.length, other.length);
  let [start, tail] = [0, 0];
  while (start < shorter && one[start] === other[start]) start++;
  while (start + tail < shorter && one.at(-1 - tail) === other.at(-1 - tail)) {
    tail++;
  }
  // The marks enclose whole words, unless those are very long.
  const before = endOf(one.slice(0, start));
  const after = startOf(one.slice(one.length - tail), MAX_PART);
  const opening = before.replace(/[\p{L}\p{Cs}\w]{0,30}$/u, "«$&");
  const closing = after.replace(/^[\p{L}\p{Cs}\w]{0,30}/u, "$&»");
  const mark = (line: string) =>
    opening + startOf(line.slice(start, line.length - tail), MAX_PART) +
    closing;
  return [mark(one), mark(other)];
}

/** Spells out invisible characters, such as colours or a byte order mark. They may be the difference. */
function visible(line: string): string {
  return line.replace(
    /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu,
    (one) => `\\u${one.codePointAt(0)!.toString(16).padStart(4, "0")}`,
  );
}

function startOf(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}…` : text;
}

function endOf(text: string): string {
  return text.length > MAX_PART ? `…${text.slice(-MAX_PART)}` : text;
}
