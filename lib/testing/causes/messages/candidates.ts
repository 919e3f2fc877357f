/**
 * The fields of messages that may carry a set's values. Values are usually
 * small numbers, so in `{ values: [7, 9], seq: 2 }`, both fields are
 * candidates. This module compares candidates that occur in the same message
 * (rivals), and drops the ones that look like metadata.
 *
 * A value's rank is its position in the order in which clients added values.
 */
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import type { AddedValues } from "./added_values.ts";
import { type Cell, type Field, isNumeric } from "./fields.ts";
import { linkOf, type TracedMessage } from "./message.ts";

/** A field in which every number equals a value that a client added. */
export interface Candidate {
  field: Field;
  /**
   * One cell for each message that has added values in this field. A cell's
   * `parts` are the ranks of those values.
   */
  cells: NonEmpty<Cell<number>>;
  /** All ranks that occur in the cells. */
  ranks: Set<number>;
  /**
   * The highest rank plus one. If clients added 100 values, this is near 100
   * for a field that carries the values, but small for a hop count.
   */
  rankLimit: number;
}

/**
 * Converts a field to a candidate. Returns `undefined` if the field belongs to
 * an error reply, contains no added value, or contains a number that no client
 * added.
 */
export function toCandidate(
  field: Field,
  added: AddedValues,
): Candidate | undefined {
  if (field.type === "error") return undefined;
  const cells: Cell<number>[] = [];
  const ranks = new Set<number>();
  let rankLimit = 0;
  for (const { message, parts } of field.cells) {
    const cellRanks: number[] = [];
    for (const part of parts) {
      const rank = added.rankOf(part);
      if (rank !== undefined) {
        cellRanks.push(rank);
        ranks.add(rank);
        rankLimit = Math.max(rankLimit, rank + 1);
      } else if (isNumeric(part)) {
        return undefined;
      }
    }
    if (cellRanks.length > 0) cells.push({ message, parts: cellRanks });
  }
  return isNonEmpty(cells) ? { field, cells, ranks, rankLimit } : undefined;
}

/** Drops each candidate that shares a message with a more plausible one. */
export function dropLessPlausible(
  candidates: readonly Candidate[],
): Candidate[] {
  const wideRanging = dropLosers(candidates, spansFarFewerRanks);
  return dropLosers(wideRanging, isLessPlausible);
}

/**
 * Drops candidates that may be the ends of a range, as in `{ from: 3, to: 8 }`.
 */
export function dropRangeEnds(candidates: readonly Candidate[]): Candidate[] {
  return dropLosers(candidates, mayFormRange);
}

/** Whether no message has more than one value in a field. */
export function hasSingleValues({ cells }: Candidate): boolean {
  return cells.every(({ parts }) => parts.length === 1);
}

/**
 * Whether a field counts a sender's messages from 0 or 1, in total or per
 * receiver. Only the first rank in each cell is compared. Ranks can stand in
 * for the field's numbers, on the assumption that clients add 0, 1, 2, etc.
 */
export function isSequenceNumber({ cells }: Candidate): boolean {
  const [start] = cells[0].parts;
  if (start !== 0 && start !== 1) return false;
  const senderOf = (message: TracedMessage) => message.src;
  return countsUp(cells, start, linkOf) || countsUp(cells, start, senderOf);
}

/** Whether the messages with the same key count up by one from `start`. */
function countsUp(
  cells: readonly Cell<number>[],
  start: number,
  keyOf: (message: TracedMessage) => string,
): boolean {
  const nextNumbers = new Map<string, number>();
  for (const { message, parts } of cells) {
    const key = keyOf(message);
    const expected = nextNumbers.get(key) ?? start;
    if (parts[0] !== expected) return false;
    nextNumbers.set(key, expected + 1);
  }
  return true;
}

/**
 * Drops each candidate that loses to a rival with which it shares a message.
 */
function dropLosers(
  candidates: readonly Candidate[],
  losesTo: (candidate: Candidate, rival: Candidate) => boolean,
): Candidate[] {
  const remaining: Candidate[] = [];
  const byType = groupBy(candidates, ({ field }) => field.type);
  for (const rivals of byType.values()) {
    for (const candidate of rivals) {
      const hasLost = rivals.some((rival) =>
        rival !== candidate && losesTo(candidate, rival) &&
        shareMessage(candidate, rival)
      );
      if (!hasLost) remaining.push(candidate);
    }
  }
  return remaining;
}

function shareMessage(a: Candidate, b: Candidate): boolean {
  const messages = new Set(a.cells.map(({ message }) => message));
  return b.cells.some(({ message }) => messages.has(message));
}

/** Whether a candidate spans at most half of its rival's range of ranks. */
function spansFarFewerRanks(candidate: Candidate, rival: Candidate): boolean {
  return candidate.rankLimit <= rival.rankLimit / 2;
}

/** Whether a field is less likely to carry the values than its rival. */
function isLessPlausible(candidate: Candidate, rival: Candidate): boolean {
  // Real values look like a sequence number, too, if they are sent in order. So
  // only the field with the lower `rankLimit` is treated as a sequence number.
  if (candidate.rankLimit < rival.rankLimit && isSequenceNumber(candidate)) {
    return true;
  }
  if (rival.rankLimit < candidate.rankLimit && isSequenceNumber(rival)) {
    return false;
  }

  const list = findEnclosingList(candidate);
  const rivalList = findEnclosingList(rival);
  const isRivalInSeparateList = rivalList !== undefined && rivalList !== list;
  if (!isRivalInSeparateList) {
    return isTrivialSubset(candidate, rival);
  }
  // A single number beside a list is probably the list's length or offset.
  if (list === undefined) return !isTrivialSubset(rival, candidate);
  // Separate lists may both carry values, unless one only wraps a single
  // number.
  return hasSingleValues(candidate) && isTrivialSubset(candidate, rival);
}

/**
 * Whether a field is a constant or a count, and has only some of its rival's
 * values.
 */
function isTrivialSubset(
  candidate: Candidate,
  rival: Candidate,
): boolean {
  const isConstant = candidate.ranks.size === 1;
  // A count has no gaps. One rank may be missing, because it may start at 1.
  const missingRankCount = candidate.rankLimit - candidate.ranks.size;
  const isCount = missingRankCount <= 1;
  if (!isConstant && !isCount) return false;
  return isProperSubset(candidate.ranks, rival.ranks);
}

function isProperSubset(
  a: ReadonlySet<number>,
  b: ReadonlySet<number>,
): boolean {
  return a.size < b.size && [...a].every((item) => b.has(item));
}

/**
 * Whether two fields are in the same list (or both outside any list), and
 * differ in some message.
 */
function mayFormRange(a: Candidate, b: Candidate): boolean {
  if (findEnclosingList(a) !== findEnclosingList(b)) return false;
  const ranksInB = new Map(b.cells.map((cell) => [cell.message, cell.parts]));
  return a.cells.some(({ message, parts }) => {
    const otherRanks = ranksInB.get(message);
    return otherRanks !== undefined && otherRanks.join() !== parts.join();
  });
}

/**
 * Returns the path of the innermost list or map around a field: ".items[]" for
 * ".items[].id". The keys and the values of a map get the same path.
 */
function findEnclosingList({ field: { path } }: Candidate): string | undefined {
  // Only the steps into a property or a tuple's item start with a dot.
  const index = path.findLastIndex((step) => !step.startsWith("."));
  if (index === -1) return undefined;
  const listPath = path.slice(0, index + 1).join("");
  return listPath.replace(/keys$/, "values");
}
