/** Finds the operation at which a wrong sum began. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { groupBy } from "../../../util/group_by.ts";
import {
  amountOf,
  type Stores,
} from "../../../testing/explain/detectors/stores.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";

/** The number of additions that show whether a node stores each one at once. */
const SAMPLE = 10;

export interface Imbalance {
  addition: HistoryEntry;
  /** The amount by which its node changed the store, from then until its next addition. */
  stored: number;
}

/**
 * Returns the first acknowledged addition from which on a node's changes of the store no
 * longer add up to its additions. Keys that nobody reads don't count.
 */
export function firstImbalance(
  { problem, history, table }: Subject,
  stores: Stores,
): Imbalance | undefined {
  if (problem.check !== "counter") return undefined;
  const { accesses } = stores;
  const read = new Set(
    accesses.flatMap(({ isStored, place }) => isStored ? [] : place),
  );
  const changes = groupBy(
    accesses.filter(({ isStored, place }) => isStored && read.has(place)),
    ({ request }) => request.src,
  );
  const additions = groupBy(
    history.filter(({ f }) => f === "add"),
    ({ node }) => node,
  );
  const found = [...additions].flatMap(([node, own]): Imbalance | [] => {
    const pending = changes.get(node)?.toReversed() ?? [];
    let first: (Imbalance & { isAlone: boolean }) | undefined;
    let [balance, busyUntilMs] = [0, -Infinity];
    for (const [i, addition] of own.entries()) {
      const { status, invokedAt, completedAt } = addition;
      // The outcome of this addition is unknown, and so is each later balance.
      if (status === "info") break;
      const untilMs = own[i + 1]?.invokedAt ?? Infinity;
      let stored = 0;
      while (pending.length > 0 && pending.at(-1)!.request.sentMs < untilMs) {
        const { value, latest } = pending.pop()!;
        stored += amountOf(value) - amountOf(latest?.value);
      }
      balance += stored - (status === "ok" ? amountOf(addition.value) : 0);
      // Gyre can't tell apart the changes of additions that overlap.
      const isAlone = busyUntilMs <= invokedAt && completedAt <= untilMs;
      busyUntilMs = Math.max(busyUntilMs, completedAt);
      first = balance === 0
        ? undefined
        : first ?? { addition, stored, isAlone };
    }
    // A node that stores its sum in the background has no such addition.
    const sample = own.filter(({ value }) => value !== 0).slice(0, SAMPLE);
    const direct = sample.filter((one) => table.callsOf(one).length > 0);
    const writesThrough = 2 * direct.length > sample.length;
    return first?.isAlone && writesThrough && Number.isFinite(first.stored)
      ? first
      : [];
  });
  return found.sort((a, b) => a.addition.index - b.addition.index)[0];
}

/** Returns the first read that exceeds all additions so far, unless that is the failed one. */
export function firstExcess(
  { problem, operations: [failed], history }: Subject,
): { read: HistoryEntry; most: number } | undefined {
  if (problem.check !== "counter" || !failed) return undefined;
  const additions = history.filter(({ f }) => f === "add").reverse();
  let most = 0;
  const reads = history.filter(({ f, status }) =>
    f === "read" && status === "ok"
  )
    .sort((a, b) => a.completedAt - b.completedAt);
  for (const read of reads) {
    while (
      additions.at(-1) && additions.at(-1)!.invokedAt <= read.completedAt
    ) {
      most += Math.max(0, amountOf(additions.pop()!.value));
    }
    if (Number(read.result) > most) {
      return read === failed ? undefined : { read, most };
    }
  }
  return undefined;
}
