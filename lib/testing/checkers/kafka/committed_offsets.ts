/** Checks the committed offsets that nodes list for their logs. */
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
} from "./operations.ts";

/** Stands for a log without a committed offset. It is below all real offsets. */
const NO_OFFSET = -1;

/** A committed offset, and the operation in which a node confirmed or listed it. */
interface KnownOffset {
  offset: Offset;
  entry: HistoryEntry;
}

/**
 * Finds listed offsets that nobody committed, or that are too low.
 *
 * @param ok The operations of the history that have a valid result.
 */
export function checkCommittedOffsets(
  history: readonly HistoryEntry[],
  ok: readonly HistoryEntry[],
): Problem[] {
  const entries = ok.filter((entry) => isCommit(entry) || isListing(entry));
  return [
    ...findUncommitted(entries.filter(isListing), history.filter(isCommit)),
    ...findStaleAtEnd(entries),
    ...findDecreases(entries),
  ];
}

function offsetsOf(entry: Commit | Listing): Offsets {
  return isCommit(entry) ? entry.value : entry.result;
}

/** Finds offsets that were listed before any client had tried to commit them. */
function* findUncommitted(
  listings: readonly Listing[],
  commits: readonly Commit[],
): Generator<Problem> {
  /** The time of the first commit, by offset and log. */
  const firstCommits = new Map<string, number>();
  for (const { status, value, invokedAt } of commits) {
    if (status === "fail") continue;
    for (const [key, offset] of Object.entries(value)) {
      const id = `${offset} ${key}`;
      const earliest = firstCommits.get(id) ?? Infinity;
      firstCommits.set(id, Math.min(earliest, invokedAt));
    }
  }
  for (const listing of listings) {
    for (const [key, offset] of Object.entries(listing.result)) {
      if (offset <= 0) continue; // nodes use 0 or -1 to say that they know none
      const committedAt = firstCommits.get(`${offset} ${key}`) ?? Infinity;
      if (committedAt <= listing.completedAt) continue;
      const subject = describeOperation(listing);
      const text =
        `${subject} says ${offset} of key "${key}", which nobody committed`;
      yield keyProblem("unsent-value", [listing], text, key, [offset]);
    }
  }
}

/** Finds final listings with a lower offset than any commit or other final listing. */
function* findStaleAtEnd(
  entries: readonly (Commit | Listing)[],
): Generator<Problem> {
  const binding = entries.filter((entry) => isCommit(entry) || entry.final);
  const highestByLog = new Map<string, KnownOffset>();
  for (const entry of binding) {
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      const highest = highestByLog.get(key)?.offset ?? NO_OFFSET;
      if (offset > highest) highestByLog.set(key, { offset, entry });
    }
  }
  for (const listing of binding.filter(isListing)) {
    for (const key of listing.value) {
      const highest = highestByLog.get(key);
      const listed = listing.result[key];
      if (highest === undefined || !isBelow(listed, highest)) continue;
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
  /** The offsets so far, by process and log. */
  const known = new Map<string, KnownOffset[]>();
  for (const entry of entries) {
    if (entry.incarnation === undefined) continue;
    const process = processOf(entry);
    if (isListing(entry)) {
      const decrease = findDecrease(
        entry,
        (key) => known.get(`${process} ${key}`),
      );
      if (decrease) yield decrease;
    }
    for (const [key, offset] of Object.entries(offsetsOf(entry))) {
      addToGroup(known, `${process} ${key}`, { offset, entry });
    }
  }
}

function findDecrease(
  listing: Listing,
  getKnown: (key: string) => KnownOffset[] | undefined,
): Problem | undefined {
  for (const key of listing.value) {
    const listed = listing.result[key];
    const higher = getKnown(key)?.find((known) =>
      known.entry.completedAt < listing.invokedAt && isBelow(listed, known)
    );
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
