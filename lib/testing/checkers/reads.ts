/**
 * Helpers that the set and counter checkers share, to select and describe
 * operations.
 */
import { canonical } from "../../util/canonical.ts";
import { type Problem, problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { confirmedByProcess } from "./incarnations.ts";

/** Options of `checkSet` and `checkCounter`. */
export interface ReadOptions {
  /**
   * Whether a node's reads must include what the node has confirmed or returned
   * before, until it restarts. Maelstrom doesn't check this.
   *
   * @default {false}
   */
  ownWrites?: boolean;
  /**
   * Whether nodes keep their data in memory only. A crash may then lose additions
   * that no surviving process is known to have received. All final reads must
   * still be equal.
   *
   * @default {false}
   */
  inMemory?: boolean;
}

/**
 * Returns the successful final operations, which are sent at the end of a run. For
 * sets and counters, these are all reads.
 */
export function finalReads(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ final, status }) => final && status === "ok");
}

/** Returns the additions that may have happened. */
export function possibleAdds(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status !== "fail");
}

/** Returns the additions that were refused, and therefore must not take effect. */
export function refusedAdds(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status === "fail");
}

/**
 * Returns the successful reads. Final reads come first, because their problems
 * matter most and a report lists only the first few.
 */
export function successfulReads(
  history: readonly HistoryEntry[],
): HistoryEntry[] {
  const nonFinal = history.filter(({ final }) => !final);
  return [...finalReads(history), ...nonFinal]
    .filter(({ f, status }) => f === "read" && status === "ok");
}

/** Names a read, as the subject of a sentence. */
export function describeRead({ final, node, index }: HistoryEntry): string {
  return final
    ? `${node}'s final read`
    : `operation ${index}, a read of ${node},`;
}

/** Returns the finding for a history without a successful final read. */
export function noFinalRead(check: string): Finding[] {
  return [undecided(check, "no final read succeeded", "no-final-read")];
}

/**
 * Maps each successful read to the latest read that the same node answered before
 * the read began. "Latest" refers to the order of `history`. Both reads must have
 * been handled by one incarnation of the node. Reads without a predecessor are omitted.
 */
export function previousReads(
  history: readonly HistoryEntry[],
): ReadonlyMap<HistoryEntry, HistoryEntry> {
  const previous = new Map<HistoryEntry, HistoryEntry>();
  const allReads = history.filter(({ f }) => f === "read");
  for (const reads of confirmedByProcess(allReads).values()) {
    const earlierReads: HistoryEntry[] = [];
    for (const read of reads) {
      const previousRead = earlierReads.findLast((earlier) =>
        earlier.completedAt < read.invokedAt
      );
      if (previousRead) previous.set(read, previousRead);
      earlierReads.push(read);
    }
  }
  return previous;
}

/** Reports a read whose result is not of the expected type, such as "a list". */
export function malformedRead(read: HistoryEntry, expected: string): Problem {
  const subject = describeRead(read);
  const result = canonical(read.result);
  const text = `${subject} returned ${result}, which is not ${expected}`;
  return problem("malformed-result", [read], text, { values: [read.result] });
}
