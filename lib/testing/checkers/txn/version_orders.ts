/**
 * Infers the order of each register's values. A read reveals only the latest value,
 * so the inferred order is partial.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { keyProblem, parseCanonical, type Problem } from "../finding.ts";
import type { Access } from "./accesses.ts";
import { Graph } from "./graph.ts";
import { realTimeOrder } from "./time_order.ts";

/**
 * A graph for each key, whose edges lead from earlier to later values. Keys and
 * values are canonical JSON.
 */
export type VersionOrders = ReadonlyMap<string, Graph<string>>;

/** The value of a register before its first write, as canonical JSON. */
export const INITIAL_VALUE = "null";

/** The results of the reads at the end of a run. */
interface FinalValues {
  /** The final value by key, as canonical JSON. Omits keys whose final reads disagree. */
  agreed: Map<string, string>;
  disagreements: Problem[];
}

/**
 * Determines each key's final value, and reports the final reads that differ from
 * the key's first one. Assumes that final transactions only read.
 */
export function compareFinalReads(accesses: readonly Access[]): FinalValues {
  const firstReads = new Map<string, Access>();
  const agreed = new Map<string, string>();
  const disagreements: Problem[] = [];
  for (const access of accesses.filter(({ entry }) => entry.final)) {
    const { key, read } = access;
    const firstRead = firstReads.get(key);
    if (firstRead === undefined) {
      firstReads.set(key, access);
      agreed.set(key, canonical(read));
    } else if (canonical(read) !== canonical(firstRead.read)) {
      agreed.delete(key);
      disagreements.push(disagreementProblem(firstRead, access));
    }
  }
  return { agreed, disagreements };
}

function disagreementProblem(
  first: Access,
  { entry, key, read }: Access,
): Problem {
  const expected = canonical(first.read);
  const actual = canonical(read);
  const text =
    `of key ${key}, ${first.entry.node} finally reads ${expected}, but ${entry.node} ${actual}`;
  const entries = [entry, first.entry];
  const values = [read, first.read];
  return keyProblem("disagreement", entries, text, parseCanonical(key), values);
}

/**
 * Infers version orders from the values read and written. Each written value follows
 * the initial value and any value that its transaction first read from the key. It
 * precedes the key's final value, if that is known and is another written value.
 */
export function orderByData(
  accesses: readonly Access[],
  finalValues: ReadonlyMap<string, string>,
): VersionOrders {
  const orders = new Map<string, Graph<string>>();
  for (const { key, read, written } of accesses) {
    if (written === undefined) continue;
    const order = getOrInsert(orders, key, () => new Graph());
    const value = canonical(written);
    order.add(INITIAL_VALUE, value);
    if (read !== undefined) order.add(canonical(read), value);
    const finalValue = finalValues.get(key);
    if (finalValue === undefined) continue;
    // No write restores the initial value, so reading it at the end implies no order.
    const wasOverwritten = finalValue !== INITIAL_VALUE && finalValue !== value;
    if (wasOverwritten) order.add(value, finalValue);
  }
  return orders;
}

/**
 * Orders values on the assumption that each transaction took effect between its
 * request and its reply.
 */
export function orderByRealTime(accesses: readonly Access[]): VersionOrders {
  const orders = new Map<string, Graph<string>>();
  for (const [key, group] of groupBy(accesses, ({ key }) => key)) {
    orders.set(key, orderKeyByRealTime(group));
  }
  return orders;
}

function orderKeyByRealTime(accesses: readonly Access[]): Graph<string> {
  const order = new Graph<string>();
  const intervals = accesses.map(({ entry, read, written }) => {
    const { invokedAt, completedAt } = entry;
    return { invokedAt, completedAt, read, written };
  });
  for (const [before, after] of realTimeOrder(intervals)) {
    // A transaction leaves the value that it wrote, or else the value that it read.
    const earlier = canonical(before.written ?? before.read);
    for (const value of [after.read, after.written]) {
      if (value === undefined) continue;
      const later = canonical(value);
      if (later === earlier) continue;
      // Skip an edge that contradicts the order so far. In that case, other
      // dependencies already form a cycle that reveals the anomaly.
      if (order.reaches(later, earlier)) continue;
      order.add(earlier, later);
    }
  }
  return order;
}
