/** The workload `g-set`. */
import { untilAllKnow } from "../../checkers/metrics.ts";
import { checkSet } from "../../checkers/set.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import type { GSetProtocol } from "../../node/protocols.ts";
import { plural } from "../../util/plural.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  acknowledged,
  finalReaders,
  type TestWorkload,
  type WorkloadOptions,
} from "../test_workload.ts";
import { PROBED } from "./keys.ts";

const REPLIES: RepliesOf<GSetProtocol> = {
  add: {},
  read: { value: { listOf: "any" } },
};

/** The workload `g-set`: a grow-only set. At the end, every node must have all elements. */
export const gSetWorkload: Workload = {
  generate: (random, index) =>
    random.chance(0.8) ? { f: "add", value: index } : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", element: value } : { type: "read" },
  replies: REPLIES,
  result: ({ f }, { value }) => f === "read" ? value ?? [] : undefined,
  probe: (_, number) => [{ f: "add", value: PROBED + number }, { f: "read" }],
  final: () => [{ f: "read" }],
  latencies: (history) => ({ "until all know": untilAllKnow(history) }),
  check: (history) => checkSet(history),
};

/** The workload as `gyre test` runs it. */
export function gSetTest(options: WorkloadOptions): TestWorkload {
  return setTest(gSetWorkload, "element", options);
}

/**
 * Tests a set. Half of the operations are reads, and the others add 0, 1, 2, …
 *
 * @param noun The name of the set's elements.
 */
export function setTest(
  workload: Workload,
  noun: string,
  { nodeIds }: WorkloadOptions,
): TestWorkload {
  let next = 0;
  return {
    ...workload,
    generate: (random) =>
      random.chance(0.5) ? { f: "read" } : { f: "add", value: next++ },
    keepsClient: () => false,
    hasStableLatencies: true,
    check: checkLastReads,
    checkMore: (history) => checkSet(history, { ownWrites: true }),
    summary: (history) =>
      `${finalReaders(history, nodeIds)} ${
        nodeIds.length === 1 ? "has" : "have"
      } all ${plural(acknowledged(history, "add"), noun)}`,
  };
}

/**
 * Checks what Maelstrom checks of a set: the last reads contain all elements that
 * were added. They may contain others, and repeat some.
 */
function checkLastReads(history: readonly HistoryEntry[]): Finding[] {
  const added = new Set(
    history.filter(({ f, status }) => f === "add" && status !== "fail")
      .map(({ value }) => value),
  );
  const last = history.filter(({ f, final }) => f === "add" || final);
  return checkSet(last.map((entry) => {
    if (!Array.isArray(entry.result)) return entry;
    const result = [...new Set(entry.result)].filter((one) => added.has(one));
    return { ...entry, result };
  }));
}
