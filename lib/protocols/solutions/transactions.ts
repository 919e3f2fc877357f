/**
 * Maelstrom's `txn-list-append` and `txn-rw-register`, made strictly serializable
 * by Raft.
 */
import { canonical } from "../../util/canonical.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { Replica, type ReplicaOptions } from "../raft/replica.ts";
import { type Operation, readOperations } from "./operations.ts";

/** The write operation of a workload. */
interface WriteKind<WriteType extends string> {
  type: WriteType;
  /** Computes a key's new value from its current value and the operation's argument. */
  apply(current: unknown, argument: unknown): unknown;
}

/**
 * Registers the handler of `txn`. Each transaction is one command of a
 * {@linkcode Replica}, or one query if it only reads.
 *
 * @param write The write operation of the workload.
 */
function serveTransactions<WriteType extends string>(
  node: AnyNode,
  write: WriteKind<WriteType>,
  options: ReplicaOptions,
): void {
  /** The values, by the canonical JSON of their keys. */
  let values = new Map<string, unknown>();
  const execute = (txn: Operation<WriteType>[]): Operation<WriteType>[] =>
    txn.map(([type, key, value]) => {
      const keyJson = canonical(key);
      if (type === "r") return [type, key, values.get(keyJson) ?? null];
      values.set(keyJson, write.apply(values.get(keyJson), value));
      return [type, key, value];
    });
  const replica = new Replica<Operation<WriteType>[], Operation<WriteType>[]>(
    node,
    {
      apply: execute,
      read: execute, // only read-only transactions are submitted as queries
      save: () => [...values],
      restore(state) {
        values = new Map(state as [key: string, value: unknown][]);
      },
    },
    options,
  );
  node.on("txn", async ({ body }, limits) => {
    const txn = readOperations(body, write.type);
    const isReadOnly = txn.every(([type]) => type === "r");
    const result = isReadOnly
      ? replica.read(txn, limits)
      : replica.command(txn, limits);
    return { txn: await result };
  });
}

/**
 * Registers the handler of `txn` for Maelstrom's `txn-list-append`. A transaction
 * is a list of reads (`["r", key, null]`) and appends (`["append", key, element]`).
 * A read returns the key's list, or `null` if it has no elements. Keys and elements
 * can be any JSON values.
 *
 * Transactions are strictly serializable: each transaction takes effect atomically
 * between its request and its reply. Progress requires a majority of the nodes.
 * Without a majority, a transaction fails with `temporarilyUnavailable` if it can
 * never take effect, or with `timeout` if its outcome is unknown.
 */
export function txnListAppend(
  node: AnyNode,
  options: ReplicaOptions = {},
): void {
  // The list is copied, because the result of an earlier read may refer to it.
  const append = (list: unknown, element: unknown) =>
    Array.isArray(list) ? [...list, element] : [element];
  serveTransactions(node, { type: "append", apply: append }, options);
}

/**
 * Registers the handler of `txn` for Maelstrom's `txn-rw-register`, with the
 * guarantees of {@linkcode txnListAppend}. A transaction is a list of reads
 * (`["r", key, null]`) and writes (`["w", key, value]`).
 */
export function replicatedTxnRwRegister(
  node: AnyNode,
  options: ReplicaOptions = {},
): void {
  serveTransactions(node, { type: "w", apply: (_, value) => value }, options);
}
