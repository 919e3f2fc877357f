/** Links the reads of transactions to the transactions that wrote their values. */
import { canonical } from "../../util/canonical.ts";
import { addToGroup } from "../../util/group_by.ts";
import type { HistoryEntry } from "./history.ts";
import { type TxnOperation, writesByVersion } from "./txn.ts";

/** A read of a key that its own transaction had not written before. */
export interface TransactionRead {
  reader: HistoryEntry;
  /** The other transactions whose values it returned. */
  writers: HistoryEntry[];
  /** The latest transaction that had written the key, and had been acknowledged before the read. */
  latest: HistoryEntry | undefined;
}

/** Returns the reads of all successful transactions, over registers or lists. Other operations are ignored. */
export function transactionReads(
  history: readonly HistoryEntry[],
): TransactionRead[] {
  const transactions = history.filter(({ f }) => f === "txn");
  const writes = writesByVersion(transactions);
  /** By key: the successful transactions so far that wrote it. */
  const earlier = new Map<unknown, HistoryEntry[]>();
  const reads: TransactionRead[] = [];
  for (const reader of transactions) {
    if (reader.status !== "ok") continue;
    const written = new Set<unknown>();
    for (const [f, key, value] of (reader.result ?? []) as TxnOperation[]) {
      if (f !== "r") written.add(key);
      if (written.has(key)) continue;
      const writers = [value].flat()
        .flatMap((one) => writes.get(canonical([key, one]))?.by ?? [])
        .filter((writer) => writer !== reader);
      const latest = earlier.get(key)
        ?.findLast(({ completedAt }) => completedAt < reader.invokedAt);
      reads.push({ reader, writers, latest });
    }
    for (const key of written) addToGroup(earlier, key, reader);
  }
  return reads;
}
