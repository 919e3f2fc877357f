/** The common part of the checkers for transactions over registers and lists. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup } from "../../util/group_by.ts";
import { byShape, keyProblem, type Problem, valueOf } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** An operation of a transaction; the value of a requested read is `null`. */
export type TxnOperation = readonly [f: string, key: unknown, value: unknown];

/** Problems by check. */
export type Problems = Record<string, Problem[]>;

/** The transactions of a history that can be checked. */
export interface Transactions {
  /** All of them. */
  all: readonly HistoryEntry[];
  /** The transactions with a valid reply. */
  done: readonly HistoryEntry[];
  /** Keys that can't be checked. */
  unchecked: Finding[];
}

/**
 * Selects the transactions that can be checked. A reply must have the requested
 * operations, with values for the reads. Otherwise it is a problem of `shape`.
 * Keys to which a value was written twice are omitted, because a read doesn't show
 * which of the writes it returned.
 *
 * @param history Operations `txn`.
 * @param isRead Whether a read may return a value.
 * @param problems Problems are added here.
 */
export function transactionsOf(
  history: readonly HistoryEntry[],
  isRead: (value: unknown) => boolean,
  problems: Problems,
): Transactions {
  const { ok: done, malformed } = byShape(
    history,
    (entry) => hasShape(entry, isRead),
    ({ index, value }) => `operation ${index}: ${canonical(value)}`,
  );
  problems["shape"] = malformed;
  const repeated = repeatedWrites(history);
  if (repeated.size === 0) return { all: history, done, unchecked: [] };
  const isChecked = ([, key]: TxnOperation) => !repeated.has(canonical(key));
  const isDone = new Set(done);
  const all = history.map((entry) => ({
    ...entry,
    value: (entry.value as TxnOperation[]).filter(isChecked),
    ...isDone.has(entry)
      ? { result: (entry.result as TxnOperation[]).filter(isChecked) }
      : {},
  }));
  return {
    all,
    done: all.filter((_, i) => isDone.has(history[i]!)),
    unchecked: [...repeated.values()].map((one) => ({
      check: "unique-writes",
      outcome: "unknown",
      ...one,
    })),
  };
}

function hasShape(
  { value, result }: HistoryEntry,
  isRead: (value: unknown) => boolean,
): boolean {
  const asked = value as TxnOperation[];
  return Array.isArray(result) && result.length === asked.length &&
    asked.every(([f, key, written], i) => {
      const told = result[i];
      return Array.isArray(told) && told.length === 3 && told[0] === f &&
        canonical(told[1]) === canonical(key) &&
        (f === "r"
          ? isRead(told[2])
          : canonical(told[2]) === canonical(written));
    });
}

/** A write or an append. Its key and value are canonical JSON. */
export interface Write {
  name: string;
  value: string;
  /** Its transaction. */
  by: HistoryEntry;
  /** Whether it is the transaction's last write to that key. */
  isLast: boolean;
}

/** Returns the writes that a transaction requested, in order. */
export function writesOf(by: HistoryEntry): Write[] {
  const writes = (by.value as TxnOperation[]).filter(([f]) => f !== "r");
  const names = writes.map(([, key]) => canonical(key));
  return names.map((name, i) => ({
    name,
    value: canonical(writes[i]![2]),
    by,
    isLast: names.lastIndexOf(name) === i,
  }));
}

/** Returns all writes, by the canonical JSON of `[key, value]`. */
export function writesByVersion(
  history: readonly HistoryEntry[],
): Map<string, Write> {
  const writes = history.flatMap(writesOf);
  return new Map(writes.map((one) => [`[${one.name},${one.value}]`, one]));
}

/** Returns the keys to which a value was written more than once. */
function repeatedWrites(
  history: readonly HistoryEntry[],
): ReadonlyMap<string, Problem> {
  const writers = new Map<string, HistoryEntry>();
  const repeated = new Map<string, Problem>();
  for (const entry of history) {
    for (const [f, key, value] of entry.value as TxnOperation[]) {
      if (f === "r") continue;
      const version = canonical([key, value]);
      const writer = writers.get(version);
      if (writer === undefined) writers.set(version, entry);
      const name = canonical(key);
      if (writer === undefined || repeated.has(name)) continue;
      const who = writer === entry
        ? `operation ${entry.index} wrote ${canonical(value)} twice`
        : `operations ${writer.index} and ${entry.index} both wrote ${
          canonical(value)
        }`;
      const text =
        `key ${name} was not checked, as ${who}: write each value only once`;
      const both = [entry, writer];
      repeated.set(name, keyProblem("unchecked", both, text, key, [value]));
    }
  }
  return repeated;
}

/**
 * Finds lost updates: transactions that read the same value of a key and then
 * wrote the key.
 */
export function lostUpdates(done: readonly HistoryEntry[]): Problem[] {
  /** The transactions that overwrote each value, by the key and that value, in two lines of JSON. */
  const updates = new Map<string, HistoryEntry[]>();
  for (const entry of done) {
    const reads = new Map<string, unknown>();
    const written = new Set<string>();
    for (const [f, key, value] of entry.result as TxnOperation[]) {
      const name = canonical(key);
      if (f === "r") {
        if (!reads.has(name)) reads.set(name, value);
        continue;
      }
      if (written.has(name) || !reads.has(name)) continue;
      written.add(name);
      const read = reads.get(name);
      const isEmpty = Array.isArray(read) && read.length === 0;
      const before = canonical(isEmpty ? null : read);
      addToGroup(updates, `${name}\n${before}`, entry);
    }
  }
  return [...updates].flatMap(([version, entries]) => {
    if (entries.length === 1) return [];
    const [name, value] = version.split("\n") as [string, string];
    const indices = entries.map(({ index }) => index).join(" and ");
    const text =
      `operations ${indices} each read ${value} of key ${name} and then overwrote it`;
    const key = valueOf(name);
    const values = [valueOf(value)];
    return keyProblem("lost-update", entries.toReversed(), text, key, values);
  });
}
