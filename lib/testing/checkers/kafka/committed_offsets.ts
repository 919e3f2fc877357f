/**
 * Checks the committed offsets that nodes report for their logs. A listing is an
 * operation that asks a node for these offsets.
 */
import { addToGroup } from "../../../util/group_by.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { processOf } from "../incarnations.ts";
import {
  type Commit,
  describeOperation,
  isCommit,
  isListing,
  type Listing,
  type Offset,
  type Offsets,
  positionId,
  type ValidOperation,
} from "./operations.ts";

/** Stands for a log without a committed offset. It is below all real offsets. */
const NO_OFFSET = -1;
/** The commit time of an offset that no client tried to commit. */
const NEVER = Infinity;

/** A committed offset, and the operation in which a node confirmed or listed it. */
interface KnownOffset {
  offset: Offset;
  entry: HistoryEntry;
}

/** Finds listed offsets that nobody committed, or that are too low. */
export function checkCommittedOffsets(
  history: readonly HistoryEntry[],
  successful: readonly ValidOperation[],
): Problem[] {
  const entries = successful.filter((entry) =>
    isCommit(entry) || isListing(entry)
  );
  return [
    ...findUncommitted(entries.filter(isListing), history.filter(isCommit)),
    ...findStaleFinalListings(entries),
    ...findDecreases(entries),
  ];
}

function offsetsOf(entry: Commit | Listing): Offsets {
  return isCommit(entry) ? entry.value : entry.result;
}

/**
 * Finds positive offsets that were listed before any client had tried to commit them.
 * Commits that definitely failed don't count.
 */
function* findUncommitted(
  listings: readonly Listing[],
  commits: readonly Commit[],
): Generator<Problem> {
  /** The time at which a client first tried to commit each offset of each log. */
  const firstCommitTimes = new Map<string, number>();
  for (const { status, value, invokedAt } of commits) {
    if (status === "fail") continue;
    for (const [key, offset] of Object.entries(value)) {
      const id = positionId(key, offset);
      const earliestMs = firstCommitTimes.get(id) ?? NEVER;
      firstCommitTimes.set(id, Math.min(earliestMs, invokedAt));
    }
  }
  for (const listing of listings) {
    for (const [key, offset] of Object.entries(listing.result)) {
      // Nodes may report 0 or -1 for a log without a committed offset.
      if (offset <= 0) continue;
      const firstCommitAt = firstCommitTimes.get(positionId(key, offset)) ??
        NEVER;
      if (firstCommitAt <= listing.completedAt) continue;
      const subject = describeOperation(listing);
      const text =
        `${subject} says ${offset} of key "${key}", which nobody committed`;
      yield keyProblem("unsent-value", [listing], text, key, [offset]);
    }
  }
}

/**
 * Finds stale offsets in the listings at the end of a run. Each final listing must
 * report the highest offset from all successful commits and final listings.
 */
function* findStaleFinalListings(
  entries: readonly (Commit | Listing)[],
): Generator<Problem> {
  const commitsAndFinalListings = entries.filter((entry) =>
    isCommit(entry) || entry.final
  );
  const highestByLog = new Map<string, KnownOffset>();
  for (const entry of commitsAndFinalListings) {
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      const highestOffset = highestByLog.get(key)?.offset ?? NO_OFFSET;
      if (offset > highestOffset) highestByLog.set(key, { offset, entry });
    }
  }
  for (const listing of commitsAndFinalListings.filter(isListing)) {
    for (const key of listing.value) {
      const highest = highestByLog.get(key);
      if (highest === undefined) continue;
      const listed = listing.result[key];
      if (!isBelow(listed, highest)) continue;
      const { offset, entry } = highest;
      const shown = listed ?? "missing";
      const text =
        `${listing.node}'s committed offset of key "${key}" is ${shown} at the end, but ${entry.node} confirmed ${offset} in operation ${entry.index}`;
      const values = [listed ?? null, offset];
      yield keyProblem("stale-read", [listing, entry], text, key, values);
    }
  }
}

/**
 * Finds listings with a lower offset than their node had confirmed or listed
 * since its last restart.
 */
function* findDecreases(
  entries: readonly (Commit | Listing)[],
): Generator<Problem> {
  /** The offsets confirmed or listed so far, by node process and log. */
  const knownOffsets = new Map<string, KnownOffset[]>();
  for (const entry of entries) {
    // If the node restarted during the operation, either process may have replied.
    if (entry.incarnation === undefined) continue;
    const nodeProcess = processOf(entry);
    if (isListing(entry)) {
      const decrease = findDecrease(
        entry,
        (key) => knownOffsets.get(`${nodeProcess} ${key}`),
      );
      if (decrease) yield decrease;
    }
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      addToGroup(knownOffsets, `${nodeProcess} ${key}`, { offset, entry });
    }
  }
}

/** Reports the first offset in a listing that is lower than a previously known offset. */
function findDecrease(
  listing: Listing,
  getKnownOffsets: (key: string) => readonly KnownOffset[] | undefined,
): Problem | undefined {
  for (const key of listing.value) {
    const listed = listing.result[key];
    const higher = getKnownOffsets(key)?.find((known) => {
      const precedesListing = known.entry.completedAt < listing.invokedAt;
      return precedesListing && isBelow(listed, known);
    });
    if (higher === undefined) continue;
    const claim = `${describeOperation(listing)} says ${listed ?? "nothing"}`;
    const text =
      `${claim} of key "${key}", after operation ${higher.entry.index} had it at ${higher.offset}`;
    const values = [listed ?? null, higher.offset];
    return keyProblem("stale-read", [listing, higher.entry], text, key, values);
  }
  return undefined;
}

function isBelow(listed: Offset | undefined, known: KnownOffset): boolean {
  return (listed ?? NO_OFFSET) < known.offset;
}
