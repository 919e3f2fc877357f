/** Derives the dependencies between transactions from the order of each register's values. */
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
import type { ReadRules } from "./register_reads.ts";
import { orderByRealTime, type VersionOrders } from "./version_orders.ts";

/**
 * Returns the dependencies that can be part of a prohibited cycle.
 *
 * @param accesses The accesses of the committed transactions.
 * @param possible The committed transactions, and those with an unknown outcome.
 */
export function inferDependencies(
  accesses: readonly Access[],
  possible: readonly HistoryEntry[],
  orders: VersionOrders,
  { readers, prohibited, likeElle }: ReadRules,
): Dependencies {
  // Under strict serializability, real time orders values too, even those whose
  // write got no reply. Elle, the checker that Maelstrom uses, ignores both.
  const usesTime = prohibited.has("G2-item-realtime") && !likeElle;
  const relevant = usesTime ? possible.flatMap(listAccesses) : accesses;
  const writers = indexWriters(relevant);

  const dependencies = new Dependencies();
  addOverwrites("ww", writers, orders, dependencies);
  // Reads matter only to models that prohibit circular information flow (G1c), and
  // overwritten reads only to those that also prohibit read skew (G-single-item).
  if (prohibited.has("G1c")) addReads(accesses, writers, dependencies);
  if (prohibited.has("G-single-item")) {
    addOverwrittenReads(readers, writers, orders, dependencies);
  }
  if (usesTime) {
    const ordersInTime = orderByRealTime(relevant);
    addOverwrites("realtime", writers, ordersInTime, dependencies);
    addOverwrittenReads(readers, writers, ordersInTime, dependencies);
  }
  return dependencies;
}

/**
 * Adds a dependency for each overwritten value. The order comes from data
 * (`ww`) or from real time.
 */
function addOverwrites(
  kind: "ww" | "realtime",
  writers: Writers,
  orders: VersionOrders,
  dependencies: Dependencies,
): void {
  for (const [key, order] of orders) {
    for (const [from, to] of order.edges()) {
      const before = writers.get(versionId(key, from));
      const after = writers.get(versionId(key, to));
      if (before === undefined || after === undefined) continue;
      const label = `wrote ${from} to key ${key}, overwritten with ${to} by`;
      dependencies.add(kind, before, after, label, key);
    }
  }
}

/** Adds a dependency for each value that another transaction has read. */
function addReads(
  accesses: readonly Access[],
  writers: Writers,
  dependencies: Dependencies,
): void {
  for (const { entry, key, read } of accesses) {
    if (read === undefined) continue;
    const writer = writers.get(versionId(key, canonical(read)));
    if (writer === undefined) continue;
    const label = `wrote ${canonical(read)} to key ${key}, read by`;
    dependencies.add("wr", writer, entry, label, key);
  }
}

/** Adds a dependency for each value that was overwritten after another transaction had read it. */
function addOverwrittenReads(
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
