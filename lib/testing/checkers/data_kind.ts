/** The kinds of data that explanations know, and the operations of each kind. */
import type { Operation } from "./history.ts";

/**
 * A kind of data for which Gyre has explanations of its own. A workload that
 * declares a kind must have the operations of the built-in workload in brackets,
 * with the same `f`, `key`, `value` and result. Later versions may add more kinds.
 * - `set`: `add` and `read` (`g-set`).
 * - `counter`: `add` and `read` (`pn-counter`).
 * - `registers`: `read`, `write` and `cas` (`lin-kv`).
 * - `logs`: `send`, `poll`, `commit` and `committed` (`kafka`).
 * - `transactions`: `txn` (`txn-rw-register` or `txn-list-append`).
 * - `ids`: `generate` (`unique-ids`).
 * - `callbacks`: `fire` and `pending` (`callbacks`).
 */
export type DataKind =
  | "set"
  | "counter"
  | "registers"
  | "logs"
  | "transactions"
  | "ids"
  | "callbacks";

/** For each kind, maps a reading operation to the one that writes its data. */
const WRITE_BY_READ: Partial<Record<DataKind, ReadonlyMap<string, string>>> = {
  set: new Map([["read", "add"]]),
  counter: new Map([["read", "add"]]),
  logs: new Map([["poll", "send"], ["committed", "commit"]]),
};

/** Returns the `f` of the operations that write the data of a read, if it is another one. */
export function findWriteName(
  read: Operation,
  dataKind: DataKind | undefined,
): string | undefined {
  return dataKind && WRITE_BY_READ[dataKind]?.get(read.f);
}

/** Whether clients add to this kind of data, and read all of it at once. */
export function hasAdditions(dataKind: DataKind | undefined): boolean {
  return dataKind === "set" || dataKind === "counter";
}

/** Whether an operation adds to a set or a counter. */
export function isAddition(
  { f }: Operation,
  dataKind: DataKind | undefined,
): boolean {
  return hasAdditions(dataKind) && f === "add";
}
