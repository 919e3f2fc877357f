/** What a user should know about a run whose checks have all passed. */
import type { HistoryEntry, SimulationCounts } from "../../lib/sim/mod.ts";
import { listed } from "../../lib/util/listed.ts";
import type { PastFault } from "../panels.ts";

/** The number of messages per request from which nodes probably repeat them without need. */
const MANY = 100;

/**
 * Returns a sentence; `undefined` if there is nothing to say.
 *
 * @param history The clients' operations.
 * @param counts Counts of messages.
 */
export function remarkOn(
  history: readonly HistoryEntry[],
  { messages }: Pick<SimulationCounts, "messages">,
): string | undefined {
  const lost = lostIn(history);
  if (lost !== undefined) {
    return `A crash has lost ${lost}. The checks allow that for nodes that keep their data in memory only.`;
  }
  const each = Math.round(messages / Math.max(1, history.length));
  return each < MANY
    ? undefined
    : `The nodes sent ${each} messages per request. Do they pass on messages that they have seen before?`;
}

/**
 * Returns a sentence if partitions couldn't affect the nodes.
 *
 * @param faults The faults of the run.
 * @param hasPeers Whether nodes have sent each other messages.
 * @param services The services that they have used.
 */
export function partitionRemark(
  faults: readonly Pick<PastFault, "text">[],
  hasPeers: boolean,
  services: readonly string[],
): string | undefined {
  if (hasPeers || faults.every(({ text }) => text !== "partition")) {
    return undefined;
  }
  return `No message was lost: partitions only separate nodes, and these never talk to each other. As in Maelstrom, all reach ${
    listed(["the clients", ...services])
  }.`;
}

/** Describes what clients had added and got confirmed, but can't read at the end. */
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
      : `${lost} of ${added.length} values that were confirmed`;
  }
  const sum = added.reduce((sum: number, one) => sum + Number(one), 0);
  const onlyGrows = added.every((one) => Number(one) >= 0);
  return typeof last === "number" && onlyGrows && last < sum
    ? `additions that were confirmed: the sum is ${last}, not ${sum}`
    : undefined;
}
