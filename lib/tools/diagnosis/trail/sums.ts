/**
 * Finds the first read at which a counter was too large. That read is closer to
 * the mistake than the final read that failed the check.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import {
  isBuiltInProblem,
  type Subject,
} from "../../../testing/causes/messages/subject.ts";

/** A read of a counter that returned more than clients had added. */
export interface Excess {
  read: HistoryEntry;
  /** The largest sum that the read could have returned. */
  most: number;
}

/**
 * Returns the first read that exceeds the sum of all additions begun so far.
 * Returns `undefined` if there is no such read, or if it is the failed read
 * itself.
 */
export function findFirstExcess(
  { problem, operations: [failed], history, table }: Subject,
): Excess | undefined {
  if (!isBuiltInProblem({ problem, table }, "counter") || !failed) {
    return undefined;
  }
  const reads = history
    .filter(({ f, status }) => f === "read" && status === "ok")
    .sort((a, b) => a.completedAt - b.completedAt);
  // The history is in the order of invocation.
  const additions = history.filter(({ f }) => f === "add").values();
  let addition = additions.next().value;
  let most = 0;
  for (const read of reads) {
    while (addition && addition.invokedAt <= read.completedAt) {
      // A negative delta may not have reached the reading node.
      most += Math.max(0, Number(addition.value));
      addition = additions.next().value;
    }
    if (Number(read.result) > most) {
      return read === failed ? undefined : { read, most };
    }
  }
  return undefined;
}
