/** The reads and writes inside transactions, over registers or lists. */
import { canonical } from "../../../util/canonical.ts";
import type { HistoryEntry, Operation } from "../history.ts";

/**
 * A read ("r"), a write ("w") or an "append". In a request, the value of a read
 * is `null`.
 */
export type TxnOperation = readonly [
  f: "r" | "w" | "append",
  key: unknown,
  value: unknown,
];

/** A write or an append. Its key and value are canonical JSON. */
export interface Write {
  key: string;
  value: string;
  /** The transaction that contains the write. */
  writer: HistoryEntry;
  /** Whether this is the transaction's last write to the key. */
  isLast: boolean;
}

/** Returns the operations in a transaction's request. */
export function requestedOperations(txn: Operation): readonly TxnOperation[] {
  // The request comes from the workload, not from a node, so it needs no check.
  return txn.value as TxnOperation[];
}

/** Returns the operations in a transaction's reply, which must have been validated. */
export function completedOperations(
  txn: HistoryEntry,
): readonly TxnOperation[] {
  return txn.result as TxnOperation[];
}

/**
 * Returns a map key for a version, which is one value of one key. Both arguments
 * must be canonical JSON.
 */
export function versionId(key: string, value: string): string {
  return `[${key},${value}]`;
}

/** Returns the writes that a transaction requested, in order. */
export function listWrites(writer: HistoryEntry): Write[] {
  const writes: Write[] = [];
  for (const [f, rawKey, value] of requestedOperations(writer)) {
    if (f === "r") continue;
    const key = canonical(rawKey);
    const previousWrite = writes.findLast((write) => write.key === key);
    if (previousWrite) previousWrite.isLast = false;
    writes.push({ key, value: canonical(value), writer, isLast: true });
  }
  return writes;
}

/**
 * Returns the requested writes of all transactions, even failed ones, by
 * {@linkcode versionId}. Of two equal writes, the later one in `history` is kept.
 */
export function writesByVersion(
  history: readonly HistoryEntry[],
): Map<string, Write> {
  const writes = history.flatMap(listWrites);
  return new Map(
    writes.map((write) => [versionId(write.key, write.value), write]),
  );
}
