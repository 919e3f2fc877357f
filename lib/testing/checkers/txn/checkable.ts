/**
 * Selects the transactions of a history, and the keys, that can be checked for
 * anomalies.
 */
import { canonical } from "../../../util/canonical.ts";
import { keyProblem, type Problem, splitByShape } from "../finding.ts";
import type { Finding, HistoryEntry } from "../history.ts";
import {
  completedOperations,
  requestedOperations,
  type TxnOperation,
  versionId,
} from "./operations.ts";

/** A successful transaction with a well-formed reply. */
interface CommittedTransaction extends HistoryEntry {
  result: TxnOperation[];
}

/** The transactions of a history. */
interface Transactions {
  all: readonly HistoryEntry[];
  /** The successful transactions with a well-formed reply. */
  committed: readonly HistoryEntry[];
}

/** The checkable part of a history, and reports on the excluded replies and keys. */
export interface CheckableHistory extends Transactions {
  /** The committed transactions, followed by the transactions with an unknown outcome. */
  possiblyCommitted: HistoryEntry[];
  /** A problem for each malformed reply. */
  malformed: Problem[];
  /** A finding with the outcome "unknown" for each excluded key. */
  unchecked: Finding[];
}

/**
 * Prepares a history for the anomaly checks. A transaction counts as committed only
 * if its reply echoes the requested operations, with the read values filled in.
 *
 * Excludes every key to which the same value was written twice, because a read of
 * that value can't be attributed to a single write.
 *
 * @param isValidRead Tests whether the result of a read is well-formed.
 */
export function selectCheckable(
  history: readonly HistoryEntry[],
  isValidRead: (value: unknown) => boolean,
): CheckableHistory {
  const { ok, malformed } = splitByShape(
    history,
    (entry) => hasValidReply(entry, isValidRead),
    ({ index, value }) => `operation ${index}: ${canonical(value)}`,
  );
  const problemsByKey = findRepeatedWrites(history);
  const { all, committed } = omitKeys(
    { all: history, committed: ok },
    new Set(problemsByKey.keys()),
  );
  // As in Jepsen, the status "info" means that the outcome is unknown.
  const indeterminate = all.filter(({ status }) => status === "info");
  const possiblyCommitted = [...committed, ...indeterminate];
  const unchecked = [...problemsByKey.values()].map((problem): Finding => ({
    check: "unique-writes",
    outcome: "unknown",
    ...problem,
  }));
  return { all, committed, possiblyCommitted, malformed, unchecked };
}

function hasValidReply(
  entry: HistoryEntry,
  isValidRead: (value: unknown) => boolean,
): entry is CommittedTransaction {
  const requested = requestedOperations(entry);
  const { result } = entry;
  if (!Array.isArray(result) || result.length !== requested.length) {
    return false;
  }
  return requested.every(([action, key, value], i) => {
    const operation: unknown = result[i];
    if (!Array.isArray(operation) || operation.length !== 3) return false;
    const [repliedAction, repliedKey, repliedValue] = operation;
    if (repliedAction !== action || canonical(repliedKey) !== canonical(key)) {
      return false;
    }
    return action === "r"
      ? isValidRead(repliedValue)
      : canonical(repliedValue) === canonical(value);
  });
}

/**
 * Finds keys to which the same value was written twice. Maps the canonical JSON of
 * each such key to a problem.
 */
function findRepeatedWrites(
  history: readonly HistoryEntry[],
): Map<string, Problem> {
  const firstWriters = new Map<string, HistoryEntry>();
  const problemsByKey = new Map<string, Problem>();
  for (const entry of history) {
    for (const [action, key, value] of requestedOperations(entry)) {
      if (action === "r") continue;
      const keyJson = canonical(key);
      const version = versionId(keyJson, canonical(value));
      const firstWriter = firstWriters.get(version);
      if (firstWriter === undefined) {
        firstWriters.set(version, entry);
      } else if (!problemsByKey.has(keyJson)) {
        const problem = repeatedWriteProblem(firstWriter, entry, key, value);
        problemsByKey.set(keyJson, problem);
      }
    }
  }
  return problemsByKey;
}

function repeatedWriteProblem(
  first: HistoryEntry,
  second: HistoryEntry,
  key: unknown,
  value: unknown,
): Problem {
  const keyJson = canonical(key);
  const valueJson = canonical(value);
  const reason = first === second
    ? `operation ${first.index} wrote ${valueJson} twice`
    : `operations ${first.index} and ${second.index} both wrote ${valueJson}`;
  const text =
    `key ${keyJson} was not checked, as ${reason}: write each value only once`;
  return keyProblem("unchecked", [second, first], text, key, [value]);
}

/** Returns the transactions without their operations on `keys` (canonical JSON). */
function omitKeys(
  transactions: Transactions,
  keys: ReadonlySet<string>,
): Transactions {
  if (keys.size === 0) return transactions;
  const isKept = ([, key]: TxnOperation) => !keys.has(canonical(key));
  const committedSet = new Set(transactions.committed);
  const all: HistoryEntry[] = [];
  const committed: HistoryEntry[] = [];
  for (const entry of transactions.all) {
    // Both lists must share one copy, because the checks compare entries by identity.
    const copy = { ...entry, value: requestedOperations(entry).filter(isKept) };
    all.push(copy);
    if (committedSet.has(entry)) {
      // Only a committed transaction's reply is known to be a list of operations.
      copy.result = completedOperations(entry).filter(isKept);
      committed.push(copy);
    }
  }
  return { all, committed };
}
