/**
 * Chooses the few messages that show a run's first problem or hint.
 *
 * The candidates are listed in groups, by importance, and each group is taken
 * if it still fits on the screen. A message is identified by its number, `m`. A
 * shrunken run is a failed run from which a search has removed as many requests
 * and faults as it could.
 */
import { isRefused } from "../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { listExchange } from "../../testing/explain/causes/marks.ts";
import { ALL_RULES } from "../../testing/explain/causes/programs.ts";
import type { AnyCause } from "../../testing/explain/detectors/cause.ts";
import {
  byArrival,
  isClient,
  isInternal,
  isLost,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import { toExactContentKey } from "../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";
import type { Blame, Mark } from "../../testing/explain/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import { findCrash } from "./analysis/node_error.ts";
import type { SentBy } from "./analysis/source_lines.ts";
import { type Case, isFlood } from "./case.ts";
import { messageAt } from "./message_at.ts";
import { listOwnedCalls } from "./owners.ts";

/** The number of messages that fit on a laptop's screen. */
const MAX_MESSAGES = 14;
/** This many of a cause's messages are chosen before the failed operations. */
const LEADING_EVIDENCE = 2;
/** The number of nodes and services that fit side by side. */
const MAX_LANES = 5;
/** The largest number of operations that are shown for a failure. */
export const MAX_OPERATIONS = 4;
/** The largest number of lost messages that a shrunken run shows by themselves. */
const MAX_LOSSES = 4;
/** Each operation takes at least one message, so no later one could fit on the screen. */
const MAX_SCANNED_OPERATIONS = MAX_MESSAGES;
/** The number of a node's last inputs, and of its last outputs, that are shown before an error. */
const MAX_LAST = 3;

/** A case, with the cause, the node and the operations that its marks should show. */
export interface BlamedCase extends Case {
  cause: AnyCause | undefined;
  blame: Blame | undefined;
  /** The failed operations, and those that the cause affected. */
  involved: readonly HistoryEntry[];
}

/** The numbers of messages that are shown together or not at all. */
type Group = readonly number[];

/**
 * The messages that may be shown, besides those of the trail that led to a
 * wrong result.
 */
interface Candidates {
  /** The messages that may lead to the faulty code. */
  leads: readonly Mark[];
  /** The cause's own messages. */
  evidence: readonly Mark[];
}

/** Returns the numbers of a message and, if it was lost, of its lost copies. */
export type Copies = (m: number) => readonly number[];

/** Creates a lookup of lost copies, which searches the table only once for each content. */
export function lostCopies(table: MessageTable): Copies {
  const cache = new Map<number, number[]>();
  return (m) => {
    const message = messageAt(table, m);
    if (!isLost(message)) return [m];
    const cached = cache.get(m);
    if (cached) return cached;
    const content = toExactContentKey(message);
    const isCopy = (other: TracedMessage) =>
      isLost(other) && other.src === message.src &&
      other.dest === message.dest && toExactContentKey(other) === content;
    const copies = table.messages.filter(isCopy).map((copy) => copy.m);
    for (const copy of copies) cache.set(copy, copies);
    return copies;
  };
}

/** Returns the numbers of the most important messages that fit on a screen. */
export function chooseMessages(
  run: BlamedCase,
  candidates: Candidates,
  copiesOf: Copies,
): Set<number> {
  const { result, table, blame } = run;
  const groups = failureGroups(run, candidates);
  const isShrunken = result.isShort && result.outcome !== "valid";
  if (isShrunken) {
    // The last messages of the blamed node would be noise too, so there is no fallback.
    if (isMostlyNoise(run)) return takeFitting(groups, table, copiesOf);
    groups.push(...shrunkenGroups(run, candidates));
  }
  const chosen = takeFitting(groups, table, copiesOf);
  if (chosen.size > 0) return chosen;
  return takeFitting(
    lastMessagesBefore(blame, run).map(alone),
    table,
    copiesOf,
  );
}

/**
 * Whether the remaining messages of a shrunken run would only distract. If such
 * a run is still large, it has lost some messages by chance. Those losses don't
 * explain wrong output, a data race, or an error long after the faults.
 */
function isMostlyNoise(
  { result, history, problem, operations }: BlamedCase,
): boolean {
  const isRefusedLate = operations.some((entry) =>
    entry.probe && isRefused(entry)
  );
  const isUnrelatedToLosses = result.rejections.length > 0 ||
    problem.kind === "data-race" || isRefusedLate;
  const requests = history.filter(({ final }) => !final);
  return isUnrelatedToLosses && requests.length > MAX_OPERATIONS;
}

/** Takes each group that fits beside the earlier ones. One lost message stands for its copies. */
function takeFitting(
  groups: readonly Group[],
  table: MessageTable,
  copiesOf: Copies,
): Set<number> {
  let chosen = new Set<number>();
  for (const group of groups) {
    const extended = new Set(chosen);
    for (const m of group) {
      if (extended.size > MAX_MESSAGES) break;
      if (!copiesOf(m).some((copy) => extended.has(copy))) extended.add(m);
    }
    if (fitsOnScreen(extended, table)) chosen = extended;
  }
  return chosen;
}

function fitsOnScreen(
  numbers: ReadonlySet<number>,
  table: MessageTable,
): boolean {
  const messages = [...numbers].map((m) => messageAt(table, m));
  const lanes = listParticipants(messages).filter((id) => !isClient(id));
  return messages.length <= MAX_MESSAGES && lanes.length <= MAX_LANES;
}

/**
 * Returns the groups that show the failure, by importance: the messages before
 * an error, the failed operations, and then the trail or the cause.
 */
function failureGroups(
  run: BlamedCase,
  { leads, evidence }: Candidates,
): Group[] {
  const { cause, table, trail } = run;
  const exchange = ({ m }: Mark) => listExchange(messageAt(table, m));
  // In a flood, show the repeated requests without their replies, which would
  // fill the screen.
  const toGroup = cause && isFlood(cause) ? alone : exchange;
  const evidenceGroups = evidence.map(toGroup);
  const operations = [...racingOperations(run), ...run.involved];
  const essential = [
    ...lastMessagesBefore(findErrorMoment(run), run).map(alone),
    ...evidenceGroups.slice(0, LEADING_EVIDENCE),
    ...operations.map((entry) => clientExchange(entry, table)),
    ...leads.filter(({ role }) => role === "last").map(exchange),
  ];
  if (trail.marks.length > 0) {
    const trailExchanges = trail.operations.map((entry) =>
      clientExchange(entry, table)
    );
    return [...essential, ...trailExchanges, ...trail.marks.map(exchange)];
  }
  // Further messages of one role and type probably come from the same line of code.
  const leadsByLine = groupBy(
    leads.filter(isWorthTracing),
    ({ m, role }) => `${role} ${messageAt(table, m).body.type}`,
  );
  return [
    ...essential,
    ...[...leadsByLine.values()].map(([first]) => exchange(first)),
    ...evidenceGroups.slice(LEADING_EVIDENCE),
    ...leads.map(toGroup),
  ];
}

/**
 * Returns further groups for a shrunken run, in which any message may matter.
 * If a race or the evidence of a cause already explains the run, it adds at
 * most the clients' requests.
 */
function shrunkenGroups(run: BlamedCase, { evidence }: Candidates): Group[] {
  const { table, history, cause, owners } = run;
  if (racingOperations(run).length > 0) return [];
  const requests = history.filter(({ final }) => !final);
  const requestGroups = requests.length <= MAX_OPERATIONS
    ? requests.map((entry) => clientExchange(entry, table))
    : [];
  const isExplained = cause !== undefined && isProvenKind(cause.kind) &&
    evidence.length > 0;
  if (isExplained) return requestGroups;

  const messages = withoutSetUp(table.messages, table);
  const wholeRun = messages.map(({ m }) => m);
  // Unlike `isLost`, this includes a message of which only one copy was lost.
  const losses = messages.filter(({ lost }) => lost).slice(0, MAX_LOSSES);
  const scanned = history.slice(0, MAX_SCANNED_OPERATIONS);
  const operationsWithCalls = scanned.map((entry) => [
    ...clientExchange(entry, table),
    ...listOwnedCalls(entry, owners).flatMap(listExchange),
  ]);
  return [
    ...requestGroups,
    wholeRun,
    ...losses.map(alone),
    ...operationsWithCalls,
  ];
}

/** Whether the rule for a kind of finding states a cause, and not just a hint. */
function isProvenKind(kind: AnyCause["kind"]): boolean {
  return ALL_RULES[kind].label === "Cause";
}

/** Returns a group that has only one message. */
function alone({ m }: { m: number }): Group {
  return [m];
}

/** Returns an operation's request and reply, if they were stored. */
function clientExchange(entry: HistoryEntry, table: MessageTable): Group {
  const request = table.requestOf(entry);
  return request ? listExchange(request) : [];
}

/** Whether the line of code that sent a marked message is worth showing. */
export function isWorthTracing(
  mark: Mark,
): mark is Mark & Pick<SentBy, "role"> {
  return mark.role !== "evidence" && mark.role !== "context";
}

/** Returns the senders and receivers of some messages. */
export function listParticipants(messages: readonly TracedMessage[]): string[] {
  return [...new Set(messages.flatMap(({ src, dest }) => [src, dest]))];
}

/** Returns the operations of a race: the involved ones, or else those that a node was serving while a thread waited. */
function racingOperations(
  { result, history, involved }: BlamedCase,
): HistoryEntry[] {
  const place = result.threadSwitch?.place;
  if (place === undefined) return [];
  const served = history.filter(({ node, final }) =>
    node === place.node && !final
  );
  // A race takes two operations.
  const failed = served.filter((entry) => involved.includes(entry));
  if (failed.length >= 2) return failed.slice(0, MAX_OPERATIONS);
  const servedByWait = place.waits.map(({ fromMs, untilMs }) =>
    served.filter(({ invokedAt, completedAt }) =>
      invokedAt <= untilMs && fromMs <= completedAt
    )
  );
  const overlapping = servedByWait.find((entries) => entries.length >= 2);
  // If no wait overlaps two operations, the first wait is the best guess.
  const racing = overlapping ?? servedByWait[0] ?? [];
  return racing.slice(0, MAX_OPERATIONS);
}

type Moment = Pick<Blame, "node" | "atMs">;

/** Returns the moment of a crash, the blamed node's uncaught error, or a rejected output. */
function findErrorMoment({ result, blame }: BlamedCase): Moment | undefined {
  const { rejections: [rejection], threadError } = result;
  const crash = findCrash(result);
  if (crash) return crash;
  if (threadError && (!blame || blame.node === threadError.node)) {
    return threadError;
  }
  if (rejection?.atUs === undefined) return undefined;
  return { node: rejection.nodes[0], atMs: rejection.atUs / 1000 };
}

/** Returns the last messages that a node got until a moment, the latest first, and then those that it sent. */
function lastMessagesBefore(
  moment: Moment | undefined,
  { table, isTruncated }: Subject,
): TracedMessage[] {
  if (moment === undefined) return [];
  const { node } = moment;
  // The times of messages are whole µs.
  const untilMs = Math.round(moment.atMs * 1000) / 1000;
  // If the trace ends before the moment, it lacks the node's last messages.
  const endOfTraceMs = table.messages.at(-1)?.sentMs ?? 0;
  if (isTruncated && untilMs > endOfTraceMs) return [];
  const isEarlier = ({ src, dest, sentMs, arrivedMs }: TracedMessage) => {
    if (dest === node) return arrivedMs <= untilMs;
    return src === node && sentMs <= untilMs;
  };
  const earlier = withoutSetUp(table.messages.filter(isEarlier), table);
  const inputs = earlier.filter(({ dest }) => dest === node).sort(byArrival);
  const outputs = earlier.filter(({ src }) => src === node);
  return [inputs, outputs].flatMap((list) => list.slice(-MAX_LAST).reverse());
}

/** Leaves out the messages of the set-up, if an operation follows them. */
function withoutSetUp(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const hasOperation = (message: TracedMessage) =>
    table.operationOf(message) !== undefined;
  if (!messages.some(hasOperation)) return messages;
  return messages.filter((message) =>
    isInternal(message) || hasOperation(message)
  );
}
