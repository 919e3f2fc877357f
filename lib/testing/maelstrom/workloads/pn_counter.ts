/** The workload `pn-counter`. */
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import { checkCounter } from "../../checkers/counter.ts";
import { finalReads } from "../../checkers/reads.ts";
import type { CounterProtocol } from "../../../core/node/protocols.ts";
import { canonical } from "../../../util/canonical.ts";
import { plural } from "../../../util/plural.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  countAcknowledged,
  describeFinalReaders,
  type WorkloadOptions,
} from "../built_in.ts";

/** The share of a simulation's operations that are additions. */
const SIMULATION_ADD_SHARE = 0.8;
/** The share of the operations of `gyre test` that are reads. */
const TEST_READ_SHARE = 0.5;
/**
 * Deltas range from -5 to 5 in a simulation. In `gyre test` they range from -5 to
 * 4, as in Maelstrom.
 */
const MAX_DELTA = 5;

const REPLIES: RepliesOf<CounterProtocol> = {
  add: {},
  read: { value: "integer" },
};

/**
 * The workload `pn-counter`: a counter with positive and negative additions. At
 * the end, every node must have the right sum.
 */
export const pnCounterWorkload: Workload = {
  dataKind: "counter",
  generate: (random) =>
    random.chance(SIMULATION_ADD_SHARE)
      ? { f: "add", value: random.int(2 * MAX_DELTA + 1) - MAX_DELTA }
      : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", delta: value } : { type: "read" },
  replies: REPLIES,
  probe: () => [{ f: "add", value: 1 }, { f: "read" }],
  final: () => [{ f: "read" }],
  check: (history) => checkCounter(history),
};

/** Creates the `pn-counter` workload for `gyre test`. */
export function pnCounterTest({ nodeIds }: WorkloadOptions): Workload {
  return {
    ...pnCounterWorkload,
    generate: (random) =>
      random.chance(TEST_READ_SHARE)
        ? { f: "read" }
        : { f: "add", value: random.int(2 * MAX_DELTA) - MAX_DELTA },
    leakLoad: {
      // The delta starts at 1, because adding 0 would not change the counter.
      createUpdate: (index) => ({ f: "add", value: index + 1 }),
      repeated: [{ f: "read" }],
    },
    check: checkFinalSums,
    needsWholeHistory: true,
    checkForHints: (history) => checkCounter(history, { ownWrites: true }),
    missingEvidence: (history) =>
      history.some(hasChangedCounter) ? undefined : "no-write",
    summary: (history) => summarize(history, nodeIds),
  };
}

function hasChangedCounter({ f, value, status }: HistoryEntry): boolean {
  return f === "add" && value !== 0 && status === "ok";
}

function summarize(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): string {
  const readers = describeFinalReaders(history, nodeIds);
  const acknowledgedCount = countAcknowledged(history, "add");
  const unacknowledgedCount = history.filter(({ f }) => f === "add").length -
    acknowledgedCount;
  if (unacknowledgedCount > 0) {
    // Nodes may disagree on which unacknowledged additions took effect, so there is
    // no single sum to report.
    const additions = plural(acknowledgedCount, "acknowledged addition");
    return `${readers} returned a sum that fits the ${additions}; ${unacknowledgedCount} more may or may not have happened`;
  }
  const additions = plural(acknowledgedCount, "addition");
  const sum = canonical(finalReads(history).at(-1)?.result);
  return `${readers} returned the sum of all ${additions}, ${sum}`;
}

/**
 * Checks only the successful final reads, as Maelstrom does. Failed additions are
 * treated as indeterminate, so the sum may or may not include them.
 *
 * Promise: Each final read returns the sum of the acknowledged additions.
 * Source: docs/reference/requests.md#g-counter
 */
function checkFinalSums(history: readonly HistoryEntry[]): Finding[] {
  const relevantEntries = history.filter(({ f, final }) =>
    f === "add" || final
  );
  const findings = checkCounter(relevantEntries.map(makeFailureIndeterminate));
  return findings.filter(({ kind }) => kind !== "no-final-read");
}

/** Turns a failed operation into one that never completed, and so may take effect. */
function makeFailureIndeterminate(entry: HistoryEntry): HistoryEntry {
  if (entry.status !== "fail") return entry;
  return { ...entry, status: "info", completedAt: Infinity };
}
