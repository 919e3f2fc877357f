/**
 * Detects ids that collide because a conversion to floating point rounded them.
 */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Subject } from "../messages/subject.ts";
import type { RoundedId } from "./cause.ts";

/**
 * A printed float has about this many significant digits. An id derived from a
 * millisecond clock may also end in zeros, but has fewer significant digits.
 */
const FLOAT_DIGITS = 16;
const TRAILING_ZEROS = /0+$/;

/**
 * Whether an id appears to be rounded: it is too large for a float to hold
 * exactly, and all large ids in the history look like printed floats. For
 * example, 1234567890123456789 as a float prints as 1234567890123456800.
 */
export function isRounded(
  id: unknown,
  history: readonly HistoryEntry[],
): boolean {
  // The history stores integers outside the safe range as bigints.
  if (typeof id !== "bigint") return false;
  const largeIds = history
    .filter(({ result }) => typeof result === "bigint")
    .map(({ result }) => `${result}`);
  return largeIds.every(isPrintedFloat) && largeIds.some(hasFullPrecision);
}

function isPrintedFloat(digits: string): boolean {
  return `${Number(digits)}` === digits;
}

function hasFullPrecision(digits: string): boolean {
  return digits.replace(TRAILING_ZEROS, "").length >= FLOAT_DIGITS;
}

/** Finds a duplicate id that seems to be rounded. */
export function findRoundedId(
  { problem, operations: [duplicate, original], history }: Subject,
): RoundedId | undefined {
  if (problem.kind !== "duplicate" || !duplicate) return undefined;
  if (!isRounded(duplicate.result, history)) return undefined;
  // The ids of different nodes may have been equal even before the rounding.
  const isSameNode = duplicate.node === original?.node;
  return {
    kind: "rounded-id",
    node: duplicate.node,
    atMs: duplicate.invokedAt,
    messages: [],
    remedy: isSameNode ? { kind: "id-as-string" } : undefined,
  };
}
