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

/**
 * A key as a node returned it. The workloads use integers, so a `Map` can compare
 * the keys of valid replies directly. Only {@linkcode versionId} needs them as JSON.
 */
type ReplyKey = unknown;

/** A read of a key that its own transaction had not written before. */
export interface TransactionRead {
  /** The transaction that contains the read. */
  reader: HistoryEntry;
  /** The other transactions whose writes the read observed. */
  writers: HistoryEntry[];
  /**
   * The last transaction, in the order of the history, that wrote the key and was
   * acknowledged before `reader` began. Another may have been acknowledged later.
   */
  latestWriter: HistoryEntry | undefined;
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
  const earlierWritersByKey = new Map<ReplyKey, HistoryEntry[]>();
  const reads: TransactionRead[] = [];
  for (const transaction of transactions) {
    if (transaction.status !== "ok" || !Array.isArray(transaction.result)) {
      continue;
    }
    const writtenKeys = new Set<ReplyKey>();
    for (const [kind, key, value] of completedOperations(transaction)) {
      const isWrite = kind !== "r";
      if (isWrite) writtenKeys.add(key);
      const isExternalRead = !writtenKeys.has(key);
      if (!isExternalRead) continue;
      const writers = findWriters(writes, key, value)
        .filter((writer) => writer !== transaction);
      const latestWriter = earlierWritersByKey.get(key)
        ?.findLast((writer) => writer.completedAt < transaction.invokedAt);
      reads.push({ reader: transaction, writers, latestWriter });
    }
    for (const key of writtenKeys) {
      addToGroup(earlierWritersByKey, key, transaction);
    }
  }
  return reads;
}

/** Returns the writer of a register's value, or the writers of a list's elements. */
function findWriters(
  writes: ReadonlyMap<string, Write>,
  key: ReplyKey,
  result: unknown,
): HistoryEntry[] {
  const values: unknown[] = Array.isArray(result) ? result : [result];
  return values.map((value) => versionId(canonical(key), canonical(value)))
    .map((version) => writes.get(version)?.writer)
    .filter((writer) => writer !== undefined);
}
