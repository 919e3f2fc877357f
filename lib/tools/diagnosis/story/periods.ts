/**
 * Selects the periods that a failure's timeline draws beside its messages:
 * faults, the waits of threads, and errors. A lane is the column of one node,
 * service or client.
 */
import {
  isBetweenNodes,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainFaults } from "../../runner/trace.ts";
import { listParticipants } from "../selection.ts";
import { STACK_RULES } from "../stacks/rules.ts";
import { faultText, rejectionText } from "../words/event_words.ts";
import { plainText } from "../../../util/plain_text.ts";
import type { Period } from "./story.ts";

/** The largest number of faults in a diagram. */
const MAX_FAULTS = 3;

/** The messages of a timeline, in the order of their sending. */
type Messages = Readonly<NonEmpty<TracedMessage>>;

/** Returns the periods that concern the senders and receivers of some messages. */
export function selectPeriods(
  result: TestResult,
  messages: Messages,
): Period[] {
  const lanes = listParticipants(messages);
  const faults = selectFaults(plainFaults(result.causedFaults), messages)
    .flatMap((fault) => faultPeriod(fault, lanes) ?? []);
  const periods = [
    ...limitFaults(faults),
    ...STACK_RULES.flatMap((rule) => rule.periods?.(result, messages) ?? []),
    ...rejectionPeriods(result),
  ];
  return periods.filter(({ node }) =>
    node === undefined || lanes.includes(node)
  );
}

/** Replaces the faults that don't fit in a diagram with one remark. */
function limitFaults(faults: Period[]): Period[] {
  const firstOmitted = faults[MAX_FAULTS];
  if (firstOmitted === undefined) return faults;
  const omitted = plural(faults.length - MAX_FAULTS, "fault");
  const text = `from here on, ${omitted} not drawn`;
  const { fromMs } = firstOmitted;
  const remark: Period = { kind: "fault", fromMs, text, isMoment: true };
  return [...faults.slice(0, MAX_FAULTS), remark];
}

/**
 * Selects the faults that matter for a timeline:
 * - a fault of a shown node, if it overlaps the timeline;
 * - a partition that has dropped a shown message;
 * - any fault of the network during which one node sent a shown message to another.
 */
function selectFaults(faults: readonly Fault[], messages: Messages): Fault[] {
  const lanes = listParticipants(messages);
  const firstMs = messages[0].sentMs;
  const lastMs = lastItem(messages).sentMs;
  const cuttingPartitions = messages
    .filter(({ lost }) => lost === "partition")
    .map((message) => findCuttingPartition(message, faults));
  const betweenNodes = messages.filter(isBetweenNodes);
  return faults.filter((fault) => {
    const { at, until } = fault;
    if ("node" in fault) {
      return lanes.includes(fault.node) && at <= lastMs && firstMs <= until;
    }
    return cuttingPartitions.includes(fault) ||
      betweenNodes.some(({ sentMs }) => at <= sentMs && sentMs <= until);
  });
}

/**
 * Returns the partition that has dropped a message. With latency, it may have
 * begun while the message was in flight.
 */
function findCuttingPartition(
  { src, dest, sentMs }: TracedMessage,
  faults: readonly Fault[],
): Fault | undefined {
  return faults.find((fault) =>
    fault.kind === "partition" && sentMs <= fault.until &&
    fault.drops?.[dest]?.includes(src)
  );
}

/**
 * Describes a fault. A partition is reduced to the links between the shown
 * lanes, and is left out if it cuts none of them.
 */
function faultPeriod(
  fault: Fault,
  lanes: readonly string[],
): Period | undefined {
  const { kind, at: fromMs, until } = fault;
  const node = "node" in fault ? fault.node : undefined;
  const endText = kind === "crash" ? `${node} restarts` : `the ${kind} ends`;
  const end = until < Infinity ? { atMs: until, text: endText } : undefined;
  const period = { kind: "fault", fromMs, end, node } as const;
  if (kind === "crash") return { ...period, text: `Gyre kills ${node}` };
  if (kind !== "partition") return { ...period, text: faultText(fault) };
  const drops = keepShownLinks(fault.drops ?? {}, lanes);
  if (Object.keys(drops).length === 0) return undefined;
  return { ...period, text: faultText({ ...fault, drops }), drops };
}

/**
 * Keeps the cut links whose two ends are both shown.
 *
 * @param drops For each receiver, the senders whose messages it doesn't get.
 */
function keepShownLinks(
  drops: Readonly<Record<string, readonly string[]>>,
  lanes: readonly string[],
): Record<string, string[]> {
  const isShown = (id: string) => lanes.includes(id);
  const links = Object.entries(drops)
    .map(([dest, senders]) => [dest, senders.filter(isShown)] as const)
    .filter(([dest, senders]) => isShown(dest) && senders.length > 0);
  return Object.fromEntries(links);
}

/**
 * Returns the moment from which Maelstrom ignored a node because of invalid
 * output.
 */
function rejectionPeriods({ rejections: [first] }: TestResult): Period[] {
  if (first?.atUs === undefined) return [];
  const { nodes: [node], line, atUs } = first;
  const text = plainText(rejectionText(node, line));
  return [{ kind: "error", fromMs: atUs / 1000, node, text, isMoment: true }];
}
