/** Counts the requests whose clients timed out. Maelstrom allows those in a valid run. */
import { requestTypeOf } from "../../../testing/checkers/history.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { TestResult } from "../../runner/result.ts";

/** The number of missing replies to the requests of one type. */
export interface MissingReplies {
  type: string;
  /** The number of requests that got no reply in time. */
  count: number;
  /** The number of the timed-out requests that got a reply later. */
  late: number;
  /** The number of all requests of this type, as in "3 of 50". */
  of: number;
}

/** Returns an entry for each type of request, even if all of them were answered. */
export function countReplies({ history }: TestResult): MissingReplies[] {
  return joinReplyCounts(
    history.map((operation) => ({
      type: requestTypeOf(operation),
      count: operation.unanswered ? 1 : 0,
      late: operation.isAnsweredLate ? 1 : 0,
      of: 1,
    })),
  );
}

/**
 * Adds up the counts for each type. The type with the most missing replies
 * comes first, and ties are sorted by name.
 */
export function joinReplyCounts(
  all: readonly MissingReplies[],
): MissingReplies[] {
  const joined = [...groupBy(all, ({ type }) => type)].map(([type, group]) => (
    { type, ...totalMissing(group), of: sumOf(group, "of") }
  ));
  return joined.sort((a, b) => b.count - a.count || (a.type < b.type ? -1 : 1));
}

/** Leaves out the types whose requests were all answered. */
export function onlyMissing(all: readonly MissingReplies[]): MissingReplies[] {
  return all.filter(({ count }) => count > 0);
}

/** Adds up the counts of all types. */
export function totalMissing(
  all: readonly MissingReplies[],
): Pick<MissingReplies, "count" | "late"> {
  return { count: sumOf(all, "count"), late: sumOf(all, "late") };
}

function sumOf(
  all: readonly MissingReplies[],
  field: "count" | "late" | "of",
): number {
  return all.reduce((sum, counts) => sum + counts[field], 0);
}
