/** Additions and reads in the histories of sets and counters. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup } from "../../util/group_by.ts";
import { type Problem, problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { processOf } from "./incarnations.ts";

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
export function addsOf(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status !== "fail");
}

/** Returns the additions that were refused, so that they must not have happened. */
export function refusedAdds(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ f, status }) => f === "add" && status === "fail");
}

/**
 * Returns the successful reads with a name for each. The final ones come first,
 * because their problems are the most important.
 */
export function readsOf(
  history: readonly HistoryEntry[],
): { read: HistoryEntry; name: string }[] {
  const others = history.filter(({ final }) => !final);
  return [...finalReads(history), ...others]
    .filter(({ f, status }) => f === "read" && status === "ok")
    .map((read) => ({
      read,
      name: read.final
        ? `${read.node}'s final read`
        : `operation ${read.index}, a read of ${read.node},`,
    }));
}

/** Returns the finding for a history without a successful final read. */
export function noFinalRead(check: string): Finding[] {
  return [undecided(check, "no final read succeeded", "no-final-read")];
}

/** With `ownWrites`, maps each read to the last one that the same process had answered before. */
export function previousReads(
  history: readonly HistoryEntry[],
  options: ReadOptions,
): ReadonlyMap<HistoryEntry, HistoryEntry | undefined> {
  const incarnations = new Map<string, HistoryEntry[]>();
  const before = new Map<HistoryEntry, HistoryEntry | undefined>();
  for (const read of history) {
    const { f, status, incarnation, invokedAt } = read;
    if (!options.ownWrites || f !== "read" || status !== "ok") continue;
    if (incarnation === undefined) continue;
    const key = processOf(read);
    const earlier = incarnations.get(key);
    before.set(read, earlier?.findLast((one) => one.completedAt < invokedAt));
    addToGroup(incarnations, key, read);
  }
  return before;
}

/** Reports a read whose result has the wrong type. */
export function malformedRead(
  read: HistoryEntry,
  name: string,
  expected: string,
): Problem {
  const { result } = read;
  const text = `${name} returned ${
    canonical(result)
  }, which is not ${expected}`;
  return problem("malformed-result", [read], text, { values: [result] });
}
