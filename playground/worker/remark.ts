/**
 * Remarks on a run that has passed all checks, but has a weakness that a
 * learner should know about.
 */
import { describeCause } from "../../lib/testing/causes/rules/rules.ts";
import { STORM_PER_REQUEST } from "../../lib/testing/causes/detectors/storm.ts";
import { explain } from "../../lib/testing/causes/explain.ts";
import {
  isAboutSending,
  sendingFixText,
} from "../../lib/tools/diagnosis/words/sending_fixes.ts";
import type {
  HistoryEntry,
  SimulationCounts,
} from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { stringifyJson } from "../../lib/util/json.ts";
import { plural } from "../../lib/util/plural.ts";
import type { PastFault } from "../panels.ts";

/**
 * The number of trace lines that are searched for a storm of needless messages.
 */
const SEARCHED_LINES = 20_000;

/** Returns a remark on values that a crash has lost, or on needless messages. */
export function remarkOn(
  history: readonly HistoryEntry[],
  { messages }: Pick<SimulationCounts, "messages">,
  trace: readonly string[],
): string | undefined {
  const lost = describeLoss(history);
  if (lost !== undefined) {
    return `A crash has lost ${lost}. The checks allow that for nodes that keep their data in memory only.`;
  }
  if (messages < STORM_PER_REQUEST * history.length) return undefined;
  const [storm] = explain({
    findings: [],
    history,
    trace: trace.slice(0, SEARCHED_LINES),
  });
  if (storm === undefined) return undefined;
  const { remedy } = storm;
  const fix = remedy && isAboutSending(remedy)
    ? ` Fix: ${sendingFixText(remedy)}.`
    : "";
  return `${describeCause(storm)}.${fix}`;
}

/** Returns a remark on the clients' requests that got no reply in time, if there are any. */
export function timeoutRemark(
  history: readonly HistoryEntry[],
): string | undefined {
  const count = history.filter(({ unanswered }) => unanswered).length;
  if (count === 0) return undefined;
  return `${count} of ${
    plural(history.length, "request")
  } got no reply in time, although nothing had failed. As in Maelstrom, the checks allow that.`;
}

/** Returns a remark if the run had partitions, but its nodes never talk to each other. */
export function partitionRemark(
  faults: readonly Pick<PastFault, "kind">[],
  { hasPeers, services }: { hasPeers: boolean; services: readonly string[] },
): string | undefined {
  const hasPartition = faults.some(({ kind }) => kind === "partition");
  if (hasPeers || !hasPartition) return undefined;
  const reachable = joinWithAnd(["the clients", ...services]);
  return `No message was lost: partitions only separate nodes, and these never talk to each other. As in Maelstrom, all reach ${reachable}.`;
}

/** Describes the confirmed additions that the last read of a set or a counter lacks. */
function describeLoss(history: readonly HistoryEntry[]): string | undefined {
  const confirmed = history.filter(({ status }) => status === "ok");
  const read = confirmed.findLast(({ f, final }) => f === "read" && final);
  const result = read?.result;
  const added = confirmed.filter(({ f }) => f === "add")
    .map(({ value }) => value);
  if (Array.isArray(result)) return describeLostValues(result, added);
  if (typeof result !== "number") return undefined;
  return describeLostAdditions(result, added.map(Number));
}

function describeLostValues(
  read: readonly unknown[],
  added: readonly unknown[],
): string | undefined {
  const kept = new Set(read.map((value) => stringifyJson(value)));
  const lost = added.filter((value) => !kept.has(stringifyJson(value)));
  if (lost.length === 0) return undefined;
  return `${lost.length} of ${plural(added.length, "confirmed value")}`;
}

function describeLostAdditions(
  read: number,
  deltas: readonly number[],
): string | undefined {
  const sum = deltas.reduce((total, delta) => total + delta, 0);
  // If some deltas are negative, a low sum proves nothing: an unconfirmed
  // negative delta may have been applied.
  const onlyGrows = deltas.every((delta) => delta >= 0);
  return onlyGrows && read < sum
    ? `additions that were confirmed: the sum is ${read}, not ${sum}`
    : undefined;
}
