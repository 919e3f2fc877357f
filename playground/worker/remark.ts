/** Remarks on a run whose checks have all passed. */
import { describeCause } from "../../lib/testing/explain/causes/rules.ts";
import { STORM_PER_REQUEST } from "../../lib/testing/explain/detectors/storm.ts";
import { explain } from "../../lib/testing/explain/explain.ts";
import { fixText } from "../../lib/tools/diagnosis/words/fix_words.ts";
import type {
  HistoryEntry,
  SimulationCounts,
} from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { plural } from "../../lib/util/plural.ts";
import type { PastFault } from "../panels.ts";

/** The number of trace lines that are searched for a storm. */
const SEARCHED = 20_000;

/** Returns a remark on values that a crash has lost, or on needless messages. */
export function remarkOn(
  history: readonly HistoryEntry[],
  { messages }: Pick<SimulationCounts, "messages">,
  trace: readonly string[],
): string | undefined {
  const lost = lostIn(history);
  if (lost !== undefined) {
    return `A crash has lost ${lost}. The checks allow that for nodes that keep their data in memory only.`;
  }
  if (messages < STORM_PER_REQUEST * history.length) return undefined;
  const [storm] = explain({
    findings: [],
    history,
    trace: trace.slice(0, SEARCHED),
  });
  const fix = storm?.remedy ? ` Fix: ${fixText(storm.remedy, true)}.` : "";
  return storm && `${describeCause(storm)}.${fix}`;
}

/**
 * Returns a sentence if partitions couldn't affect the nodes.
 *
 * @param hasPeers Whether nodes have sent each other messages.
 */
export function partitionRemark(
  faults: readonly Pick<PastFault, "kind">[],
  hasPeers: boolean,
  services: readonly string[],
): string | undefined {
  if (hasPeers || faults.every(({ kind }) => kind !== "partition")) {
    return undefined;
  }
  return `No message was lost: partitions only separate nodes, and these never talk to each other. As in Maelstrom, all reach ${
    joinWithAnd(["the clients", ...services])
  }.`;
}

/** Describes the confirmed additions that the last read lacks. */
function lostIn(history: readonly HistoryEntry[]): string | undefined {
  const last = history.findLast(({ f, final, status }) =>
    f === "read" && final && status === "ok"
  )?.result;
  const added = history.filter(({ f, status }) =>
    f === "add" && status === "ok"
  )
    .map(({ value }) => value);
  if (Array.isArray(last)) {
    const known = new Set(last.map((one) => JSON.stringify(one)));
    const lost = added.filter((one) => !known.has(JSON.stringify(one))).length;
    return lost === 0
      ? undefined
      : `${lost} of ${plural(added.length, "confirmed value")}`;
  }
  const sum = added.reduce((sum: number, one) => sum + Number(one), 0);
  const onlyGrows = added.every((one) => Number(one) >= 0);
  return typeof last === "number" && onlyGrows && last < sum
    ? `additions that were confirmed: the sum is ${last}, not ${sum}`
    : undefined;
}
