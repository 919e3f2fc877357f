/**
 * Selects the periods that a failure's timeline draws beside its messages:
 * faults, the waits of threads, and errors. A lane is the column of one node,
 * service or client.
 */
import {
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainFaults } from "../../runner/trace.ts";
import { findCrash } from "../analysis/node_error.ts";
import { listProblems } from "../analysis/problems.ts";
import { hasLeaders } from "../replication.ts";
import { listParticipants } from "../selection.ts";
import { STACK_RULES } from "../stacks/rules.ts";
import {
  cutOffText,
  faultText,
  isSlow,
  rejectionText,
} from "../words/event_words.ts";
import { plainText } from "../../util/plain_text.ts";
import {
  findDeposingPartitions,
  leaderPeriods,
  listMiddle,
  selectTakeovers,
  type Span,
} from "./elections.ts";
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
  const periods = [
    ...hasLeaders(result)
      ? electionPeriods(result, messages)
      : faultPeriods(result, messages),
    ...STACK_RULES.flatMap((rule) => rule.periods?.(result, messages) ?? []),
    ...rejectionPeriods(result),
  ];
  return periods.filter(({ node }) =>
    node === undefined || lanes.includes(node)
  );
}

function faultPeriods(result: TestResult, messages: Messages): Period[] {
  const lanes = listParticipants(messages);
  const faults = plainFaults(result.causedFaults);
  const shown = selectFaults(faults, messages)
    .filter((fault) => !isIdlePause(fault, messages))
    .filter((fault) => faultPeriod(fault, lanes) !== undefined)
    .slice(0, MAX_FAULTS);
  const periods = shown.flatMap((fault) => faultPeriod(fault, lanes) ?? []);
  // Partitions can't matter if the nodes never talk, unless they cut off a service.
  const countsPartitions = result.messages.some((message) =>
    isBetweenNodes(message) || message.lost === "partition"
  );
  const others = faults.filter((fault) =>
    !shown.includes(fault) && (countsPartitions || fault.kind !== "partition")
  );
  return [
    ...periods,
    ...countFaults(others, spanOf(result, messages), periods),
  ];
}

/** Returns the time from the first shown message to the last one, or to a crash. */
function spanOf(result: TestResult, messages: Messages): Span {
  // A verdict starts with rejected output, even if a node crashed later.
  const crash = result.rejections.length > 0 ? undefined : findCrash(result);
  const untilMs = crash?.atMs ?? lastItem(messages).sentMs;
  return { fromMs: messages[0].sentMs, untilMs };
}

/** Whether a fault is a pause that has held up none of the shown messages. */
function isIdlePause(fault: Fault, messages: Messages): boolean {
  if (fault.kind !== "pause") return false;
  const { node, at, until } = fault;
  return !messages.some(({ dest, sentMs, arrivedMs = sentMs }) =>
    dest === node && at <= arrivedMs && sentMs <= until
  );
}

/**
 * Returns the leaders, and the faults that matter most: those of the shown nodes,
 * those that dropped or held back a shown message, the partitions that led to a
 * shown leader, and the one at the end.
 */
function electionPeriods(result: TestResult, messages: Messages): Period[] {
  const { causedFaults, leadership } = result;
  const faults = plainFaults(causedFaults);
  const span = spanOf(result, messages);
  const { untilMs } = span;
  const takeovers = selectTakeovers(leadership?.takeovers ?? [], span);
  const relevant = new Set([
    ...selectFaults(faults, messages).filter((fault) => "node" in fault),
    ...faults.filter((fault) => hasHeldBack(fault, messages)),
    ...findCuttingPartitions(messages, faults),
    ...findDeposingPartitions(takeovers, faults),
    ...faults.filter(({ kind, at, until }) =>
      kind === "partition" && at <= untilMs && untilMs <= until
    ),
  ]);
  // The messages of a failed recovery all come after the faults that led to it.
  const [{ kind, period } = {}] = listProblems(result);
  const stall = kind === "no-recovery" ? period : undefined;
  const candidates = faults.filter((fault) =>
    stall ? fault.at < stall.untilMs : relevant.has(fault)
  );
  const middle = listMiddle(candidates);
  const shown = candidates.filter((fault) => !middle.includes(fault));
  const periods = [
    // A leader may have no lane, so a partition keeps the links of all nodes.
    ...shown.flatMap((fault) =>
      faultPeriod(fault, undefined, cutOffText) ?? []
    ),
    ...leaderPeriods(takeovers, listParticipants(messages)),
  ];
  const others = faults.filter((fault) => !shown.includes(fault));
  return [...periods, ...countFaults(others, span, periods)];
}

/** Whether a fault is a reordering during which a shown message was held back. */
function hasHeldBack({ kind, at, until }: Fault, messages: Messages): boolean {
  return kind === "reordering" &&
    messages.some((message) =>
      isSlow(message) && !isLost(message) && at <= message.sentMs &&
      message.sentMs <= until
    );
}

/**
 * Counts the faults without a row, so that the network doesn't look healed. The
 * faults that begin between two shown ones share a count.
 *
 * @param rows The shown periods, which may begin before the messages.
 */
function countFaults(
  omitted: readonly Fault[],
  span: Span,
  rows: readonly Period[],
): Period[] {
  const startMs = Math.min(span.fromMs, ...rows.map(({ fromMs }) => fromMs));
  const during = omitted.filter(({ at, until }) =>
    at <= span.untilMs && startMs < until
  );
  const previousRow = ({ at }: Fault) =>
    rows.findLast(({ kind, fromMs }) => kind === "fault" && fromMs <= at);
  return [...groupBy(during, previousRow).values()].map((group) => {
    const fromMs = Math.max(startMs, Math.min(...group.map(({ at }) => at)));
    const atMs = Math.max(...group.map(({ until }) => until));
    const text = `${plural(group.length, "fault")} not shown`;
    const end = { atMs, text: `end of the ${text}` };
    return {
      kind: "fault",
      fromMs,
      text,
      end: atMs < Infinity ? end : undefined,
    };
  });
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
  const cuttingPartitions = findCuttingPartitions(messages, faults);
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

function findCuttingPartitions(
  messages: Messages,
  faults: readonly Fault[],
): Fault[] {
  return messages.filter(({ lost }) => lost === "partition")
    .flatMap((message) => findCuttingPartition(message, faults) ?? []);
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
 * Describes a fault. If `lanes` are given, a partition is reduced to the links
 * between them, and is left out if it cuts none of those.
 */
function faultPeriod(
  fault: Fault,
  lanes: readonly string[] | undefined,
  describe: (partition: Fault) => string = faultText,
): Period | undefined {
  const { kind, at: fromMs, until } = fault;
  const node = "node" in fault ? fault.node : undefined;
  const endText = kind === "crash" ? `${node} restarts` : `the ${kind} ends`;
  const end = until < Infinity ? { atMs: until, text: endText } : undefined;
  const period = { kind: "fault", fromMs, end, node } as const;
  if (kind === "crash" && until === fromMs) {
    const text = `Gyre kills ${node}, and restarts it`;
    return { ...period, end: undefined, isMoment: true, text };
  }
  if (kind === "crash") return { ...period, text: `Gyre kills ${node}` };
  if (kind === "pause") return { ...period, text: `Gyre pauses ${node}` };
  if (kind !== "partition") return { ...period, text: faultText(fault) };
  const links = fault.drops ?? {};
  const drops = lanes ? keepShownLinks(links, lanes) : links;
  if (Object.keys(drops).length === 0) return undefined;
  return { ...period, text: describe({ ...fault, drops }), drops };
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
