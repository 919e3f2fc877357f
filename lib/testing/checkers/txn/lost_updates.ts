/**
 * Finds lost updates: several transactions read the same value of a key, and
 * then each wrote that key.
 */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import { completedOperations, versionId } from "./operations.ts";

/** A transaction's write to a key that it had read. The key and the value are canonical JSON. */
interface Update {
  entry: HistoryEntry;
  key: string;
  /** The value that the transaction read first. */
  read: string;
}

/** Returns a problem for each value that more than one of the transactions has updated. */
export function findLostUpdates(committed: readonly HistoryEntry[]): Problem[] {
  const byVersion = groupBy(
    committed.flatMap(listUpdates),
    ({ key, read }) => versionId(key, read),
  );
  return [...byVersion.values()].filter((updates) => updates.length > 1).map(
    reportLostUpdate,
  );
}

/** Returns at most one update for each key. */
function listUpdates(entry: HistoryEntry): Update[] {
  const firstReads = new Map<string, unknown>();
  const updates = new Map<string, Update>();
  for (const [f, rawKey, value] of completedOperations(entry)) {
    const key = canonical(rawKey);
    if (f === "r") {
      if (!firstReads.has(key)) firstReads.set(key, value);
    } else if (firstReads.has(key)) {
      updates.set(key, { entry, key, read: normalize(firstReads.get(key)) });
    }
  }
  return [...updates.values()];
}

/** Returns a value's canonical JSON. Nodes may return an empty list as `[]` or as `null`. */
function normalize(value: unknown): string {
  const json = canonical(value);
  return json === "[]" ? "null" : json;
}

function reportLostUpdate(updates: NonEmpty<Update>): Problem {
  const { key, read } = updates[0];
  const entries = updates.map(({ entry }) => entry);
  const numbers = entries.map(({ index }) => index).join(" and ");
  const text =
    `operations ${numbers} each read ${read} of key ${key} and then overwrote it`;
  return keyProblem(
    "lost-update",
    entries.toReversed(),
    text,
    parseCanonical(key),
    [parseCanonical(read)],
  );
}
