/** Additions and reads in the histories of sets and counters. */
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

/** Returns the successful reads at the end of the run. */
export function finalReads(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ final, status }) => final && status === "ok");
}

/** Returns the additions that may have happened. */
export function possibleAdds(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status !== "fail");
}

/** Returns the additions that were refused, so that they must not have happened. */
export function refusedAdds(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status === "fail");
}

/** Returns the successful reads. The final ones come first, because their problems matter most. */
export function successfulReads(
  history: readonly HistoryEntry[],
): HistoryEntry[] {
  const others = history.filter(({ final }) => !final);
  return [...finalReads(history), ...others]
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
 * Maps each read to the last one that its node had answered before, without a
 * restart in between.
 */
export function previousReads(
  history: readonly HistoryEntry[],
): ReadonlyMap<HistoryEntry, HistoryEntry> {
  const previous = new Map<HistoryEntry, HistoryEntry>();
  const allReads = history.filter(({ f }) => f === "read");
  for (const reads of confirmedByProcess(allReads).values()) {
    const earlier: HistoryEntry[] = [];
    for (const read of reads) {
      const last = earlier.findLast(({ completedAt }) =>
        completedAt < read.invokedAt
      );
      if (last) previous.set(read, last);
      earlier.push(read);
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
