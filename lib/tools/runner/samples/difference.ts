/** Compares lines as JSON values if both are JSON, and otherwise as text. */
import { canonical } from "../../../util/canonical.ts";
import { readJson } from "./messages.ts";

/**
 * The first line of an output that differs. If both lines are JSON, they are
 * given with sorted keys and without spaces.
 */
export interface Difference {
  /** The line's number, from 1. */
  line: number;
  /** The expected line; `undefined` if the output has too many lines. */
  expected: string | undefined;
  /** The printed line; `undefined` if the output has too few lines. */
  found: string | undefined;
  /** Whether a further message would be allowed in this line. */
  allowsMessages?: true;
  /** Whether the sample would pass if no message had a `msg_id`. */
  isOnlyMsgId?: true;
}

/**
 * Returns the first line in which an output differs from the expected lines.
 */
export function firstDifference(
  expectedLines: readonly string[],
  foundLines: readonly string[],
): Difference | undefined {
  for (let i = 0; i < Math.max(expectedLines.length, foundLines.length); i++) {
    const texts = [expectedLines[i]?.trimEnd(), foundLines[i]?.trimEnd()];
    const values = texts.map(canonicalJson);
    const [expected, found] = values.includes(undefined) ? texts : values;
    if (expected !== found) return { line: i + 1, expected, found };
  }
  return undefined;
}

/**
 * Returns a line's JSON in canonical form, or `undefined` for text. Large
 * integers keep all their digits, and 1.0 becomes 1.
 */
function canonicalJson(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const value = readJson(text);
  return value === undefined ? undefined : canonical(value);
}
