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

/**
 * A transaction's write to a key that it had read. The key and the value are
 * canonical JSON.
 */
interface Update {
  entry: HistoryEntry;
  key: string;
  /** The value that the transaction read first, with `[]` normalized to `null`. */
  valueRead: string;
}

/**
 * Returns a problem for each value that multiple transactions read and then
 * overwrote.
 */
export function findLostUpdates(committed: readonly HistoryEntry[]): Problem[] {
  const updatesByVersion = groupBy(
    committed.flatMap(listUpdates),
    ({ key, valueRead }) => versionId(key, valueRead),
  );
  return [...updatesByVersion.values()]
    .filter((updates) => updates.length > 1)
    .map(lostUpdateProblem);
}

/** Returns one update for each key that a transaction read and later wrote. */
function listUpdates(entry: HistoryEntry): Update[] {
  const firstReads = new Map<string, unknown>();
  const updates = new Map<string, Update>();
  for (const [action, rawKey, value] of completedOperations(entry)) {
    const key = canonical(rawKey);
    if (action === "r") {
      if (!firstReads.has(key)) firstReads.set(key, value);
    } else if (firstReads.has(key)) {
      updates.set(key, {
        entry,
        key,
        valueRead: toNormalizedJson(firstReads.get(key)),
      });
    }
  }
  return [...updates.values()];
}

/**
 * Returns a value's canonical JSON, but maps `[]` to `null`, because nodes may use
 * either for an empty list.
 */
function toNormalizedJson(value: unknown): string {
  const json = canonical(value);
  return json === "[]" ? "null" : json;
}

function lostUpdateProblem(updates: NonEmpty<Update>): Problem {
  const { key, valueRead } = updates[0];
  const entries = updates.map(({ entry }) => entry);
  const operationNumbers = entries.map(({ index }) => index).join(" and ");
  const text =
    `operations ${operationNumbers} each read ${valueRead} of key ${key} and then overwrote it`;
  // A problem lists the faulty operation first, so start with the last update.
  return keyProblem(
    "lost-update",
    entries.toReversed(),
    text,
    parseCanonical(key),
    [parseCanonical(valueRead)],
  );
}
