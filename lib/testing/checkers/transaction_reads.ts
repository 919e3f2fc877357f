/** Links the reads of transactions to the transactions that wrote their values. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup } from "../../util/group_by.ts";
import type { HistoryEntry } from "./history.ts";
import {
  completedOperations,
  versionId,
  type Write,
  writesByVersion,
} from "./txn/operations.ts";

/** A read of a key that its own transaction had not written before. */
export interface TransactionRead {
  reader: HistoryEntry;
  /** The other transactions whose writes the read observed. */
  writers: HistoryEntry[];
  /**
   * The latest transaction that wrote the key and was acknowledged before `reader`
   * began.
   */
  latest: HistoryEntry | undefined;
}

/**
 * Returns the reads of all successful transactions, over registers or lists. Skips
 * reads of a key that the same transaction has already written.
 */
export function transactionReads(
  history: readonly HistoryEntry[],
): TransactionRead[] {
  const transactions = history.filter(({ f }) => f === "txn");
  const writes = writesByVersion(transactions);
  /** The successful transactions so far that wrote each key. */
  const earlierWritersByKey = new Map<unknown, HistoryEntry[]>();
  const reads: TransactionRead[] = [];
  for (const reader of transactions) {
    if (reader.status !== "ok" || !Array.isArray(reader.result)) continue;
    const writtenKeys = new Set<unknown>();
    for (const [kind, key, value] of completedOperations(reader)) {
      const isWrite = kind !== "r";
      if (isWrite) writtenKeys.add(key);
      if (writtenKeys.has(key)) continue;
      const writers = findWriters(writes, key, value)
        .filter((writer) => writer !== reader);
      const latest = earlierWritersByKey.get(key)
        ?.findLast((writer) => writer.completedAt < reader.invokedAt);
      reads.push({ reader, writers, latest });
    }
    for (const key of writtenKeys) addToGroup(earlierWritersByKey, key, reader);
  }
  return reads;
}

/** Returns the writer of a register's value, or the writers of a list's elements. */
function findWriters(
  writes: ReadonlyMap<string, Write>,
  key: unknown,
  result: unknown,
): HistoryEntry[] {
  const values: unknown[] = Array.isArray(result) ? result : [result];
  return values.map((value) => versionId(canonical(key), canonical(value)))
    .map((version) => writes.get(version)?.writer)
    .filter((writer) => writer !== undefined);
}
