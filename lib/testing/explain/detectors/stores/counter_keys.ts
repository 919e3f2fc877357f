/**
 * Finds the keys in which nodes keep a counter. They may share one key or have
 * one each, and they may use further keys, such as locks, that hold no sum.
 */
import { groupBy } from "../../../../util/group_by.ts";
import type { HistoryEntry } from "../../../checkers/history.ts";
import {
  type Access,
  isConflict,
  isDuring,
  lastPerPlace,
  selectUntil,
} from "./accesses.ts";
import { areEqual, extractNumbers } from "./versions.ts";

/** A key that the reading node consulted. */
interface ConsultedKey {
  /** Identifies the store and the key. */
  place: string;
  /** The last value that the node read or stored there. */
  value: unknown;
  /** The accesses of all nodes that changed the key's value. */
  changes: readonly Access[];
}

/**
 * Returns all nodes' accesses, up to a client's read, to the keys from which
 * the result of that read may have been computed.
 */
export function selectCounterAccesses(
  allAccesses: readonly Access[],
  read: HistoryEntry,
  history: readonly HistoryEntry[],
): Access[] {
  const { f, result } = read;
  if (f !== "read" || typeof result !== "number") return [];
  const accesses = selectUntil(allAccesses, read);
  const additionCount = history.filter(({ f }) => f === "add").length;
  const keys = findConsultedKeys(accesses, read)
    .filter((key) => !isAuxiliary(key, read, additionCount));
  if (!mayAccountFor(keys, result)) return [];

  // If a shared key has the whole result, no other key contributes to it.
  const totals = keys.filter((key) =>
    extractNumbers(key.value).includes(result) && hasSeveralWriters(key)
  );
  const counterKeys = totals.length > 0 ? totals : keys;
  const places = new Set(counterKeys.map(({ place }) => place));
  return accesses.filter(({ place }) => places.has(place));
}

/**
 * Returns the keys that the node read for its client, or else all that it has
 * ever read.
 */
function findConsultedKeys(
  accesses: readonly Access[],
  read: HistoryEntry,
): ConsultedKey[] {
  const own = accesses.filter((access) =>
    access.request.src === read.node && !isConflict(access)
  );
  const lookups = own.filter(({ isStored }) => !isStored);
  const freshLookups = lookups.filter((access) => isDuring(access, read));
  const consulted = freshLookups.length > 0 ? freshLookups : lookups;
  const places = new Set(consulted.map(({ place }) => place));
  const changes = groupBy(accesses.filter(isChange), ({ place }) => place);
  return lastPerPlace(own)
    .filter(({ place }) => places.has(place))
    .map(({ place, value }) => ({
      place,
      value,
      changes: changes.get(place) ?? [],
    }));
}

function isChange({ isStored, value, latest }: Access): boolean {
  return isStored && !areEqual(value, latest?.value);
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
 * Whether a node may have computed its result from the keys' values. Several
 * numbers could be combined in any way, but a single one must equal the result.
 */
function mayAccountFor(keys: readonly ConsultedKey[], result: number): boolean {
  // A key without a value stands for 0.
  const numbers = keys.flatMap(({ value }) => extractNumbers(value ?? 0));
  return numbers.length > 1 || numbers[0] === result;
}

function hasSeveralWriters({ changes }: ConsultedKey): boolean {
  return new Set(changes.map(({ request }) => request.src)).size > 1;
}
