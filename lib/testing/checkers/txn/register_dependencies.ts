/**
 * Derives the dependencies between transactions from the order of each
 * register's values.
 */
import { canonical } from "../../../util/canonical.ts";
import type { HistoryEntry } from "../history.ts";
import {
  type Access,
  indexWriters,
  listAccesses,
  type Readers,
  type Writers,
} from "./accesses.ts";
import { Dependencies } from "./dependencies.ts";
import { versionId } from "./operations.ts";
import type { ReadContext } from "./register_reads.ts";
import { orderByRealTime, type VersionOrders } from "./version_orders.ts";

/**
 * Returns the dependencies that can be part of a prohibited cycle.
 *
 * @param committedAccesses The accesses of the committed transactions.
 * @param possiblyCommitted The transactions that committed or may have committed.
 * @param orders The order of each register's values, without real-time constraints.
 */
export function inferDependencies(
  committedAccesses: readonly Access[],
  possiblyCommitted: readonly HistoryEntry[],
  orders: VersionOrders,
  { readers, prohibited, likeElle }: ReadContext,
): Dependencies {
  // Under strict serializability, real time also orders a register's values,
  // including values written by transactions with an unknown outcome. Maelstrom's
  // checker Elle doesn't infer this order, so `likeElle` disables it.
  const isStrictSerializable = prohibited.has("G2-item-realtime");
  const usesRealTime = isStrictSerializable && !likeElle;
  const relevantAccesses = usesRealTime
    ? possiblyCommitted.flatMap(listAccesses)
    : committedAccesses;
  const writers = indexWriters(relevantAccesses);

  const dependencies = new Dependencies();
  addWriteDependencies("ww", writers, orders, dependencies);
  // Read dependencies matter only if circular information flow (G1c) is prohibited.
  if (prohibited.has("G1c")) {
    addReadDependencies(committedAccesses, writers, dependencies);
  }
  // Anti-dependencies matter only if read skew (G-single-item) is prohibited.
  if (prohibited.has("G-single-item")) {
    addAntiDependencies(readers, writers, orders, dependencies);
  }
  if (usesRealTime) {
    const realTimeOrders = orderByRealTime(relevantAccesses);
    addWriteDependencies("realtime", writers, realTimeOrders, dependencies);
    addAntiDependencies(readers, writers, realTimeOrders, dependencies);
  }
  return dependencies;
}

/**
 * Orders the writer of each value before the transactions that overwrote the value.
 *
 * @param kind `ww` if `orders` was inferred from data, or `realtime` if from timing.
 */
function addWriteDependencies(
  kind: "ww" | "realtime",
  writers: Writers,
  orders: VersionOrders,
  dependencies: Dependencies,
): void {
  for (const [key, order] of orders) {
    for (const [from, to] of order.edges()) {
      const earlierWriter = writers.get(versionId(key, from));
      const laterWriter = writers.get(versionId(key, to));
      if (earlierWriter === undefined || laterWriter === undefined) continue;
      const label = `wrote ${from} to key ${key}, overwritten with ${to} by`;
      dependencies.add(kind, earlierWriter, laterWriter, label, key);
    }
  }
}

/** Orders the writer of each value before the value's readers. */
function addReadDependencies(
  accesses: readonly Access[],
  writers: Writers,
  dependencies: Dependencies,
): void {
  for (const { entry, key, read } of accesses) {
    if (read === undefined) continue;
    const value = canonical(read);
    const writer = writers.get(versionId(key, value));
    if (writer === undefined) continue;
    const label = `wrote ${value} to key ${key}, read by`;
    dependencies.add("wr", writer, entry, label, key);
  }
}

/** Orders the readers of each value before the transactions that overwrote the value. */
function addAntiDependencies(
  readers: Readers,
  writers: Writers,
  orders: VersionOrders,
  dependencies: Dependencies,
): void {
  for (const [key, order] of orders) {
    for (const [from, to] of order.edges()) {
      const writer = writers.get(versionId(key, to));
      if (writer === undefined) continue;
      const label = `read ${from} from key ${key}, overwritten with ${to} by`;
      for (const reader of readers.get(versionId(key, from)) ?? []) {
        dependencies.add("rw", reader.entry, writer, label, key);
      }
    }
  }
}
