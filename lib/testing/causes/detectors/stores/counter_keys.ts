/**
 * Finds the store keys that hold a counter's value. Nodes may share one key or
 * have a key each. They may also use auxiliary keys, such as locks, which must
 * be ignored.
 */
import { groupBy } from "../../../../util/group_by.ts";
import type { HistoryEntry } from "../../../checkers/history.ts";
import type { MessageTable } from "../../messages/table.ts";
import {
  type Access,
  isConflict,
  isDuring,
  selectLastPerKey,
  selectUntil,
} from "./accesses.ts";
import { areEqual, extractNumbers } from "./versions.ts";

/** A key that the reading node consulted. */
interface ConsultedKey {
  /** The key, prefixed with the name of its store. */
  storeKey: string;
  /** The last value that the node read from or wrote to the key. */
  value: unknown;
  /** The writes, by any node, that changed the key's value. */
  changes: readonly Access[];
}

/**
 * Identifies the keys from which the result of a client's `read` may have been
 * computed. Returns every node's accesses to these keys until the read
 * completed, or an empty array if no keys can account for the result.
 */
export function selectCounterAccesses(
  allAccesses: readonly Access[],
  read: HistoryEntry,
  { history, dataKind }: MessageTable,
): Access[] {
  if (dataKind !== "counter") return [];
  const { f, result } = read;
  if (f !== "read" || typeof result !== "number") return [];
  const accesses = selectUntil(allAccesses, read);
  const additionCount = history.filter((entry) => entry.f === "add").length;
  const keys = findConsultedKeys(accesses, read)
    .filter((key) => !isAuxiliary(key, read, additionCount));
  if (!mayAccountFor(keys, result)) return [];

  // If a shared key holds the whole result, no other key contributes to it.
  const keysWithTotal = keys.filter((key) =>
    extractNumbers(key.value).includes(result) && hasSeveralWriters(key)
  );
  const counterKeys = keysWithTotal.length > 0 ? keysWithTotal : keys;
  const storeKeys = new Set(counterKeys.map(({ storeKey }) => storeKey));
  return accesses.filter(({ storeKey }) => storeKeys.has(storeKey));
}

/**
 * Returns the keys that the node read while serving `read`. If there are none,
 * returns all keys that it read earlier, because it may have cached its result.
 */
function findConsultedKeys(
  accesses: readonly Access[],
  read: HistoryEntry,
): ConsultedKey[] {
  const ownAccesses = accesses.filter((access) =>
    access.request.src === read.node && !isConflict(access)
  );
  const lookups = ownAccesses.filter(({ didWrite }) => !didWrite);
  const freshLookups = lookups.filter((access) => isDuring(access, read));
  const consulted = freshLookups.length > 0 ? freshLookups : lookups;
  const storeKeys = new Set(consulted.map(({ storeKey }) => storeKey));
  const changesByKey = groupBy(
    accesses.filter(isChange),
    ({ storeKey }) => storeKey,
  );
  // The lookups decide which keys count. The values come from the node's writes
  // too, because it may have updated a key after reading it.
  return selectLastPerKey(ownAccesses)
    .filter(({ storeKey }) => storeKeys.has(storeKey))
    .map(({ storeKey, value }) => ({
      storeKey,
      value,
      changes: changesByKey.get(storeKey) ?? [],
    }));
}

function isChange({ didWrite, value, lastWrite }: Access): boolean {
  return didWrite && !areEqual(value, lastWrite?.value);
}

/** Whether a key changes even when nothing is added, as a lock does. */
function isAuxiliary(
  { changes }: ConsultedKey,
  read: HistoryEntry,
  additionCount: number,
): boolean {
  // A sum changes once when it is created, and then at most once per addition.
  if (changes.length > additionCount + 1) return true;
  // Nothing is added during the final reads, which end the run.
  return read.final && changes.some((change) => isDuring(change, read));
}

/**
 * Whether a node may have computed `result` from the keys' values. If the keys
 * hold just one number, that number must equal the result. Several numbers are
 * always accepted, because the node could combine them in any way.
 */
function mayAccountFor(keys: readonly ConsultedKey[], result: number): boolean {
  // A key without a value stands for 0.
  const numbers = keys.flatMap(({ value }) => extractNumbers(value ?? 0));
  return numbers.length > 1 || numbers[0] === result;
}

function hasSeveralWriters({ changes }: ConsultedKey): boolean {
  return new Set(changes.map(({ request }) => request.src)).size > 1;
}
