/** The workload `g-set`. */
import { stableLatencies } from "../../checkers/metrics.ts";
import { undecided } from "../../checkers/finding.ts";
import { hasListResult, type SetRead } from "../../checkers/read_differ.ts";
import { checkSet } from "../../checkers/set.ts";
import type { Finding, HistoryEntry } from "../../checkers/history.ts";
import type { GSetProtocol } from "../../../core/node/protocols.ts";
import { plural } from "../../../util/plural.ts";
import type { RepliesOf } from "../reply_schema.ts";
import type { Workload } from "../workload.ts";
import {
  countAcknowledged,
  describeFinalReaders,
  type WorkloadOptions,
} from "../built_in.ts";
import { FIRST_PROBE_KEY } from "./keys.ts";

/** The share of a simulation's operations that add an element. */
const SIMULATION_ADD_SHARE = 0.8;
/** The share of the operations of `gyre test` that are reads. */
const TEST_READ_SHARE = 0.5;

const REPLIES: RepliesOf<GSetProtocol> = {
  add: {},
  read: { value: { listOf: "any" } },
};

/**
 * The workload `g-set`: a grow-only set. At the end, every node must have all
 * elements.
 */
export const gSetWorkload: Workload = {
  dataKind: "set",
  generate: (random, index) =>
    random.chance(SIMULATION_ADD_SHARE)
      ? { f: "add", value: index }
      : { f: "read" },
  request: ({ f, value }) =>
    f === "add" ? { type: "add", element: value } : { type: "read" },
  replies: REPLIES,
  // Maelstrom accepts `null` as an empty list.
  result: ({ f }, { value }) => f === "read" ? value ?? [] : undefined,
  probe: (_node, probeNumber) => [
    { f: "add", value: FIRST_PROBE_KEY + probeNumber },
    { f: "read" },
  ],
  final: () => [{ f: "read" }],
  latencies: (history) => ({ "until all know": stableLatencies(history) }),
  check: (history) => checkSet(history),
};

/** Creates the `g-set` workload for `gyre test`. */
export function gSetTest(options: WorkloadOptions): Workload {
  return setTest(gSetWorkload, "element", options);
}

/**
 * Adapts a set workload to `gyre test`. Half of the operations are reads, and
 * the others add 0, 1, 2, …
 *
 * @param noun The word for an element in the summary, such as "message".
 */
export function setTest(
  workload: Workload,
  noun: string,
  { nodeIds }: WorkloadOptions,
): Workload {
  let nextElement = 0;
  return {
    ...workload,
    generate: (random) =>
      random.chance(TEST_READ_SHARE)
        ? { f: "read" }
        : { f: "add", value: nextElement++ },
    withNewValues: (operation, newValue) =>
      operation.f === "add" ? { ...operation, value: newValue() } : operation,
    leakLoad: {
      createUpdate: (value) => ({ f: "add", value }),
      isIdempotent: true,
      repeated: [{ f: "read" }],
    },
    hasStableLatencies: true,
    check: checkLastReads,
    // A missing element may still arrive before the final reads.
    needsWholeHistory: true,
    checkForHints: (history) => checkSet(history, { ownWrites: true }),
    missingEvidence: (history) =>
      countAcknowledged(history, "add") === 0 ? "no-write" : undefined,
    summary(history) {
      const readers = describeFinalReaders(history, nodeIds);
      const verb = readers.endsWith("nodes") ? "have" : "has";
      const elements = plural(countAcknowledged(history, "add"), noun);
      return `${readers} ${verb} all ${elements}`;
    },
  };
}

/**
 * Applies Maelstrom's rule for sets: the final reads must contain every element
 * that was acknowledged or read before the last of them began. Unknown and
 * duplicate elements are allowed. If no final read succeeded, the last
 * successful read is checked instead. A pass becomes undecided if those reads
 * contain no added element.
 *
 * Promise: Each final read has every value that was acknowledged or read
 * before.
 * Source: docs/reference/requests.md#broadcast
 */
function checkLastReads(history: readonly HistoryEntry[]): Finding[] {
  const reads = history.filter(isSuccessfulRead).filter(hasListResult);
  const finalReads = reads.filter(({ final }) => final);
  const lastReads = finalReads.length > 0 ? finalReads : reads.slice(-1);
  const lastReadBeganAtMs = lastReads.at(-1)?.invokedAt ?? -Infinity;

  const adds = requireOnlyKnown(
    history.filter(({ f }) => f === "add"),
    reads,
    lastReadBeganAtMs,
  );
  const added = new Set(adds.map(({ value }) => value));
  const cleanedReads = lastReads.map((read) => toCleanFinalRead(read, added));
  const findings = checkSet([...adds, ...cleanedReads]);

  const hasPassed = findings.every(({ outcome }) => outcome === "pass");
  const areReadsEmpty = cleanedReads.every(({ result }) => result.length === 0);
  if (hasPassed && areReadsEmpty) {
    const text = "no final read returned an element, so nothing was checked";
    const kind = finalReads.length === 0 ? "no-final-read" : "unchecked";
    return [undecided("set", text, kind)];
  }
  return findings;
}

/**
 * Marks the additions that were acknowledged or read before `timeMs` as
 * acknowledged, so that `checkSet` requires their elements. The others become
 * indeterminate.
 */
function requireOnlyKnown(
  adds: readonly HistoryEntry[],
  reads: readonly SetRead[],
  timeMs: number,
): HistoryEntry[] {
  const wasAcknowledged = ({ status, completedAt }: HistoryEntry) =>
    status === "ok" && completedAt < timeMs;
  const lastReadAtMs = findLastReadTimes(
    adds.filter((add) => !wasAcknowledged(add)),
    reads.filter(({ completedAt }) => completedAt < timeMs),
  );
  return adds.map((add) => {
    const readAtMs = lastReadAtMs.get(add.value);
    // A read that ended before the addition began is no evidence of it.
    const wasRead = readAtMs !== undefined && readAtMs > add.invokedAt;
    return { ...add, status: wasAcknowledged(add) || wasRead ? "ok" : "info" };
  });
}

/**
 * Returns the end of the last read that contains each addition's element. Reads
 * that ended before the first addition began are ignored.
 */
function findLastReadTimes(
  adds: readonly HistoryEntry[],
  reads: readonly SetRead[],
): Map<unknown, number> {
  const startMs = adds.reduce(
    (min, add) => Math.min(min, add.invokedAt),
    Infinity,
  );
  const missing = new Set(adds.map(({ value }) => value));
  const times = new Map<unknown, number>();
  const latestFirst = reads.toSorted((a, b) => b.completedAt - a.completedAt);
  for (const { completedAt, result } of latestFirst) {
    if (missing.size === 0 || completedAt <= startMs) break;
    for (const element of result) {
      if (missing.delete(element)) times.set(element, completedAt);
    }
  }
  return times;
}

/** Copies a read as a final read without unknown or duplicate elements. */
function toCleanFinalRead(read: SetRead, added: ReadonlySet<unknown>): SetRead {
  const distinct = [...new Set(read.result)];
  const result = distinct.filter((element) => added.has(element));
  return { ...read, result, final: true };
}

function isSuccessfulRead({ f, status }: HistoryEntry): boolean {
  return f === "read" && status === "ok";
}
