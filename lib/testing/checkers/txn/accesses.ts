/**
 * Extracts the external reads and writes of register transactions, which are the
 * only operations that create dependencies on other transactions. A version is one
 * value of one key.
 */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { HistoryEntry } from "../history.ts";
import {
  completedOperations,
  requestedOperations,
  versionId,
} from "./operations.ts";

/** A transaction's use of one key. It has `read`, `written`, or both. */
export interface Access {
  entry: HistoryEntry;
  /** The key as canonical JSON. */
  key: string;
  /**
   * The value read, if the transaction succeeded and its first operation on the key
   * was a read. A missing key is read as `null`.
   */
  read?: unknown;
  /** The last value that the transaction wrote to the key. */
  written?: unknown;
}

/** The transaction that wrote each version, by {@linkcode versionId}. */
export type Writers = ReadonlyMap<string, HistoryEntry>;

/** The accesses that read each version, by {@linkcode versionId}. */
export type Readers = ReadonlyMap<string, readonly Access[]>;

/**
 * Returns one access for each key that a transaction used. Reads are included only
 * if the transaction succeeded, since their results are otherwise unknown.
 */
export function listAccesses(entry: HistoryEntry): Access[] {
  const operations = entry.status === "ok"
    ? completedOperations(entry)
    : requestedOperations(entry).filter(([action]) => action !== "r");
  const accesses = new Map<string, Access>();
  for (const [action, rawKey, value] of operations) {
    const key = canonical(rawKey);
    const access = accesses.get(key);
    const isWrite = action === "w";
    if (access) {
      // Only a read that is the first use of its key counts as external.
      if (isWrite) access.written = value;
    } else if (isWrite) {
      accesses.set(key, { entry, key, written: value });
    } else {
      accesses.set(key, { entry, key, read: value });
    }
  }
  return [...accesses.values()];
}

/** Maps each version to the transaction that wrote it. Assumes that writes are unique. */
export function indexWriters(accesses: readonly Access[]): Writers {
  const writers = new Map<string, HistoryEntry>();
  for (const { entry, key, written } of accesses) {
    if (written === undefined) continue;
    writers.set(versionId(key, canonical(written)), entry);
  }
  return writers;
}

/** Groups accesses by the version that they read. */
export function indexReaders(accesses: readonly Access[]): Readers {
  return groupBy(
    accesses.filter(({ read }) => read !== undefined),
    ({ key, read }) => versionId(key, canonical(read)),
  );
}
