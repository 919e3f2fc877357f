/**
 * Lets ".*" in an expected string stand for any text. Exercises write that for
 * values that vary, such as "id-.*". No other character has a special meaning.
 */
import { canonical } from "../../../util/canonical.ts";
import { isObject } from "../../../util/is_object.ts";
import { readJson } from "./messages.ts";

/** The characters that stand for any text. */
export const WILDCARD = ".*";

/**
 * Replaces each expected string that matches with the printed one. A plain
 * comparison then finds only the other differences. Lines without a match stay
 * as they are.
 */
export function fillWildcards(
  expectedLines: readonly string[],
  foundLines: readonly string[],
): string[] {
  return expectedLines.map((line, index) => {
    if (!line.includes(WILDCARD)) return line;
    const expected = readJson(line);
    const found = readJson(foundLines[index] ?? "");
    const filled = canonical(fillValue(expected, found));
    return filled === canonical(expected) ? line : filled;
  });
}

function fillValue(expected: unknown, found: unknown): unknown {
  if (typeof expected === "string" && typeof found === "string") {
    return matchesPattern(expected, found) ? found : expected;
  }
  if (Array.isArray(expected) && Array.isArray(found)) {
    return expected.map((item, index) => fillValue(item, found[index]));
  }
  if (!isObject(expected) || !isObject(found)) return expected;
  const fields = Object.entries(expected)
    .map(([key, value]) => [key, fillValue(value, found[key])]);
  return Object.fromEntries(fields);
}

/**
 * Whether a text has the parts between a pattern's wildcards, in their order.
 * The earliest place of a part leaves the most room for the others, so the
 * search never goes back.
 */
export function matchesPattern(pattern: string, text: string): boolean {
  const [first = "", ...middle] = pattern.split(WILDCARD);
  const last = middle.pop();
  if (last === undefined) return text === pattern;
  if (!text.startsWith(first)) return false;
  let offset = first.length;
  for (const part of middle) {
    const start = text.indexOf(part, offset);
    if (start === -1) return false;
    offset = start + part.length;
  }
  return text.slice(offset).endsWith(last);
}
