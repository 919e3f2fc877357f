/** Counts the requests that nodes answered with an error. Maelstrom allows those in a valid run. */
import { requestTypeOf } from "../../../testing/checkers/history.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { TestResult } from "../../runner/result.ts";
import { shortened } from "./node_error.ts";

/** The error replies that have the same request type and error code. */
export interface ErrorReplies {
  type: string;
  code: number | undefined;
  count: number;
  /** The code and the text of one of the replies. */
  example: string;
}

/** Counts a run's error replies by type and code, and puts the most frequent first. */
export function countErrorReplies(
  { history, rejections }: TestResult,
): ErrorReplies[] {
  const malformed = new Set(
    rejections
      .filter(({ kind }) => kind === "malformed-reply")
      .flatMap(({ operations = [] }) => operations),
  );
  const replies: ErrorReplies[] = [];
  for (const operation of history) {
    const { index, code, error, unanswered } = operation;
    // An operation also has an `error` after a timeout or a malformed reply.
    if (error === undefined || unanswered || malformed.has(index)) continue;
    const type = requestTypeOf(operation);
    replies.push({ type, code, count: 1, example: shortened(error) });
  }
  return joinErrorReplies(replies);
}

/**
 * Adds up the counts for each type and code, and puts the largest count first.
 * The result doesn't depend on the order of the input, because the seeds of a
 * search finish in any order.
 */
export function joinErrorReplies(all: readonly ErrorReplies[]): ErrorReplies[] {
  // Sorting makes the choice of each group's example independent of the input's
  // order.
  const sorted = all.toSorted((a, b) =>
    a.type + a.example < b.type + b.example ? -1 : 1
  );
  const groups = groupBy(sorted, ({ type, code }) => `${type} ${code}`);
  return [...groups.values()]
    .map((group) => ({ ...group[0], count: sumCounts(group) }))
    .sort((a, b) => b.count - a.count);
}

/** Adds up the counts of some entries. */
export function sumCounts(counts: readonly { count: number }[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

/** Returns the code of some errors, if they all have the same one. */
export function commonCode(
  errors: readonly Pick<ErrorReplies, "code">[],
): number | undefined {
  const [code, ...others] = new Set(errors.map((error) => error.code));
  return others.length === 0 ? code : undefined;
}
