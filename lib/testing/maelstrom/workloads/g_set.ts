/** The workload `g-set`. */
import { untilAllKnow } from "../../checkers/metrics.ts";
import { undecided } from "../../checkers/finding.ts";
import { checkSet } from "../../checkers/set.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import type { GSetProtocol } from "../../../core/node/protocols.ts";
import { plural } from "../../../util/plural.ts";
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
    withNewValues: (operation, newValue) =>
      operation.f === "add" ? { ...operation, value: newValue() } : operation,
    leakLoad: {
      first: (value) => ({ f: "add", value }),
      isIdempotent: true,
      repeated: [{ f: "read" }],
    },
    hasStableLatencies: true,
    check: checkLastReads,
    checksOnlyFinalReads: true,
    isProvisional: () => true,
    checkMore: (history) => checkSet(history, { ownWrites: true }),
    missingEvidence: (history) =>
      acknowledged(history, "add") === 0 ? "no-write" : undefined,
    summary(history) {
      const readers = finalReaders(history, nodeIds);
      return `${readers} ${readers.endsWith("nodes") ? "have" : "has"} all ${
        plural(acknowledged(history, "add"), noun)
      }`;
    },
  };
}

/**
 * Checks what Maelstrom checks of a set: the last reads contain each element that
 * was acknowledged or read before. They may contain others, and repeat some. If no
 * final read succeeded, the last other one counts.
 */
function checkLastReads(history: readonly HistoryEntry[]): Finding[] {
  const reads = history.filter(({ f, status }) =>
    f === "read" && status === "ok"
  );
  const finals = reads.filter(({ final }) => final);
  const last = finals.length > 0 ? finals : reads.slice(-1);
  const isKnown = ({ status, value, completedAt, invokedAt }: HistoryEntry) =>
    status === "ok" && completedAt < last.at(-1)!.invokedAt ||
    reads.some((read) =>
      read.completedAt > invokedAt &&
      read.completedAt < last.at(-1)!.invokedAt &&
      (read.result as unknown[]).includes(value)
    );
  const adds = history.filter(({ f }) => f === "add").map((
    add,
  ): HistoryEntry => ({
    ...add,
    status: last.length > 0 && isKnown(add) ? "ok" : "info",
  }));
  const added = new Set(adds.map(({ value }) => value));
  const results = last.map((read) => {
    const result = [...new Set(read.result as unknown[])].filter((one) =>
      added.has(one)
    );
    return { ...read, result, final: true };
  });
  const findings = checkSet([...adds, ...results]);
  const isEmpty = results.every(({ result }) => result.length === 0);
  return isEmpty && findings.every(({ outcome }) => outcome === "pass")
    ? [
      undecided(
        "set",
        "no final read returned an element, so nothing was checked",
        finals.length === 0 ? "no-final-read" : "unchecked",
      ),
    ]
    : findings;
}
