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
  acknowledged,
  finalReaders,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";

const REPLIES: RepliesOf<CounterProtocol> = {
  add: {},
  read: { value: "integer" },
};

/** The workload `pn-counter`: a counter with positive and negative additions. At the end, every node must have the right sum. */
export const pnCounterWorkload: Workload = {
  generate: (random) =>
    random.chance(0.8)
      ? { f: "add", value: random.int(11) - 5 }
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
        : { f: "add", value: random.int(10) - 5 },
    keepsClient: () => false,
    leakLoad: {
      first: (index) => ({ f: "add", value: index + 1 }),
      repeated: [{ f: "read" }],
    },
    check: checkFinalSums,
    checksOnlyFinalReads: true,
    checkMore: (history) => checkCounter(history, { ownWrites: true }),
    missingEvidence: (history) =>
      history.some(({ value, status }) => value && status === "ok")
        ? undefined
        : "no-write",
    summary(history) {
      const readers = finalReaders(history, nodeIds);
      const count = acknowledged(history, "add");
      const additions = plural(count, "addition");
      const open = history.filter(({ f }) => f === "add").length - count;
      // Each node may have counted other ones of those that did not succeed.
      return open > 0
        ? `${readers} returned a sum that fits the ${
          plural(count, "acknowledged addition")
        }; ${open} more may or may not have happened`
        : `${readers} returned the sum of all ${additions}, ${
          canonical(finalReads(history).at(-1)?.result)
        }`;
    },
  };
}

/** Checks as Maelstrom does: only the final reads that succeeded, and an addition with any error may have happened. */
function checkFinalSums(history: readonly HistoryEntry[]): Finding[] {
  const checked = history.filter(({ f, final }) => f === "add" || final)
    .map((entry): HistoryEntry =>
      entry.status === "fail"
        ? { ...entry, status: "info", completedAt: Infinity }
        : entry
    );
  return checkCounter(checked).filter(({ kind }) => kind !== "no-final-read");
}
