/** Selects the transactions of a history, and the keys, that can be checked for anomalies. */
import { canonical } from "../../../util/canonical.ts";
import { keyProblem, type Problem, splitByShape } from "../finding.ts";
import type { Finding, HistoryEntry } from "../history.ts";
import {
  completedOperations,
  requestedOperations,
  type TxnOperation,
  versionId,
} from "./operations.ts";

/** The transactions of a history. */
interface Transactions {
  all: readonly HistoryEntry[];
  /** The transactions with a valid reply. */
  committed: readonly HistoryEntry[];
}

/** The transactions that can be checked, and the reasons for what was left out. */
export interface Checkable extends Transactions {
  /** The committed transactions, and then those with an unknown outcome. */
  possible: HistoryEntry[];
  /** A problem for each invalid reply. */
  malformed: Problem[];
  /** A finding for each key that was left out. */
  unchecked: Finding[];
}

/**
 * Validates the replies, which must repeat the requested operations with values for
 * the reads. Leaves out each key to which a value was written twice, because a read
 * doesn't show which of those writes it returned.
 *
 * @param isValidRead Whether a read may return a value.
 */
export function selectCheckable(
  history: readonly HistoryEntry[],
  isValidRead: (value: unknown) => boolean,
): Checkable {
  const { ok, malformed } = splitByShape(
    history,
    (entry) => hasValidReply(entry, isValidRead),
    ({ index, value }) => `operation ${index}: ${canonical(value)}`,
  );
  const repeated = findRepeatedWrites(history);
  const { all, committed } = omitKeys(
    { all: history, committed: ok },
    new Set(repeated.keys()),
  );
  const unknown = all.filter(({ status }) => status === "info");
  const possible = [...committed, ...unknown];
  const unchecked = [...repeated.values()].map((problem): Finding => ({
    check: "unique-writes",
    outcome: "unknown",
    ...problem,
  }));
  return { all, committed, possible, malformed, unchecked };
}

function hasValidReply(
  entry: HistoryEntry,
  isValidRead: (value: unknown) => boolean,
): boolean {
  const requested = requestedOperations(entry);
  const { result } = entry;
  if (!Array.isArray(result) || result.length !== requested.length) {
    return false;
  }
  return requested.every(([f, key, value], i) => {
    const operation: unknown = result[i];
    if (!Array.isArray(operation) || operation.length !== 3) return false;
    const [repliedF, repliedKey, repliedValue] = operation;
    if (repliedF !== f || canonical(repliedKey) !== canonical(key)) {
      return false;
    }
    return f === "r"
      ? isValidRead(repliedValue)
      : canonical(repliedValue) === canonical(value);
  });
}

/**
 * Returns a problem for each key to which a value was written twice, by the
 * key's canonical JSON.
 */
function findRepeatedWrites(
  history: readonly HistoryEntry[],
): Map<string, Problem> {
  const firstWriters = new Map<string, HistoryEntry>();
  const repeated = new Map<string, Problem>();
  for (const entry of history) {
    for (const [f, key, value] of requestedOperations(entry)) {
      if (f === "r") continue;
      const keyJson = canonical(key);
      const version = versionId(keyJson, canonical(value));
      const first = firstWriters.get(version);
      if (first === undefined) firstWriters.set(version, entry);
      else if (!repeated.has(keyJson)) {
        repeated.set(keyJson, reportRepeatedWrite(first, entry, key, value));
      }
    }
  }
  return repeated;
}

function reportRepeatedWrite(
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

/** Returns the transactions without their operations on some keys. */
function omitKeys(
  transactions: Transactions,
  keys: ReadonlySet<string>,
): Transactions {
  if (keys.size === 0) return transactions;
  const isKept = ([, key]: TxnOperation) => !keys.has(canonical(key));
  const withReply = new Set(transactions.committed);
  const all: HistoryEntry[] = [];
  const committed: HistoryEntry[] = [];
  for (const entry of transactions.all) {
    const copy = { ...entry, value: requestedOperations(entry).filter(isKept) };
    all.push(copy);
    if (withReply.has(entry)) {
      copy.result = completedOperations(entry).filter(isKept);
      committed.push(copy);
    }
  }
  return { all, committed };
}
