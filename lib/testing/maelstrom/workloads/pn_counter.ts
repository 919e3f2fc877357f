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
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";

/** The share of a simulation's operations that are additions. */
const ADD_SHARE = 0.8;
/** A simulation adds -5 to 5. A test leaves out the upper bound, as Maelstrom does. */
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
  generate: (random) =>
    random.chance(ADD_SHARE)
      ? { f: "add", value: random.int(2 * MAX_DELTA + 1) - MAX_DELTA }
      : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", delta: value } : { type: "read" },
  replies: REPLIES,
  probe: () => [{ f: "add", value: 1 }, { f: "read" }],
  final: () => [{ f: "read" }],
  check: (history) => checkCounter(history),
};

/** The workload as `gyre test` runs it. */
export function pnCounterTest({ nodeIds }: WorkloadOptions): TestWorkload {
  return {
    ...pnCounterWorkload,
    generate: (random) =>
      random.chance(0.5)
        ? { f: "read" }
        : { f: "add", value: random.int(2 * MAX_DELTA) - MAX_DELTA },
    keepsClient: () => false,
    leakLoad: {
      first: (index) => ({ f: "add", value: index + 1 }),
      repeated: [{ f: "read" }],
    },
    check: checkFinalSums,
    checksOnlyFinalReads: true,
    checkMore: (history) => checkCounter(history, { ownWrites: true }),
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
  const count = countAcknowledged(history, "add");
  const uncertain = history.filter(({ f }) => f === "add").length - count;
  if (uncertain > 0) {
    // Nodes may differ in which of these they count, so there is no single sum.
    const additions = plural(count, "acknowledged addition");
    return `${readers} returned a sum that fits the ${additions}; ${uncertain} more may or may not have happened`;
  }
  const additions = plural(count, "addition");
  const sum = canonical(finalReads(history).at(-1)?.result);
  return `${readers} returned the sum of all ${additions}, ${sum}`;
}

/**
 * Checks only the successful final reads, as Maelstrom does. Even a refused
 * addition may have happened.
 */
function checkFinalSums(history: readonly HistoryEntry[]): Finding[] {
  const checked = history.filter(({ f, final }) => f === "add" || final)
    .map((entry): HistoryEntry =>
      entry.status === "fail"
        ? { ...entry, status: "info", completedAt: Infinity }
        : entry
    );
  return checkCounter(checked).filter(({ kind }) => kind !== "no-final-read");
}
