/**
 * Chooses the few messages that show a run's first problem or hint.
 *
 * The candidates are listed in groups, by importance, and each group is taken
 * if it still fits on the screen. A message is identified by its number, `m`. A
 * shrunken run is a failed run from which a search has removed as many requests
 * and faults as it could. The trail is the chain of messages that led to a
 * wrong result.
 */
import { isRefused } from "../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { listExchange } from "../../testing/causes/rules/marks.ts";
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import {
  isClient,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import type { Blame, Mark } from "../../testing/causes/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import type { SentBy } from "./analysis/source_lines.ts";
import { type Case, isFlood } from "./case.ts";
import { needsAllOperations } from "./contradiction.ts";
import { findLateArrival, findReplacedWrite } from "./conflict_context.ts";
import {
  isHeartbeatOrAnswer,
  isReplicated,
  isReplicatedConflict,
} from "./replication.ts";
import {
  findErrorMoment,
  lastMessagesBefore,
  listSuspectInputs,
  withoutSetUp,
} from "./last_messages.ts";
import type { CopyLookup } from "./lost_copies.ts";
import { messageAt } from "./message_at.ts";
import {
  createUnrelatedTest,
  hasOwnData,
  listLossesAndRetries,
} from "./own_data.ts";
import { listOwnedCalls } from "./owners.ts";
import { refusalMarks } from "./refusals.ts";

/** The number of messages that fit on a laptop's screen. */
const MAX_MESSAGES = 14;
/** Gyre can't tell which messages matter for a user's workload, so it shows more of them. */
const MAX_OWN_MESSAGES = 22;
/** The messages of a contradiction take at most this much of that room, so that its cause still fits. */
const MAX_REQUIRED_SHARE = 6;
/** This many of a cause's messages are chosen before the failed operations. */
const LEADING_EVIDENCE = 2;
/** The number of nodes and services that fit side by side. */
const MAX_LANES = 5;
/** The largest number of operations that are shown for a failure, unless a contradiction has more. */
const MAX_OPERATIONS = 4;
/** The largest number of lost messages that a shrunken run shows by themselves. */
const MAX_LOSSES = 4;
/** Each operation takes at least one message, so no later one could fit on the screen. */
const MAX_SCANNED_OPERATIONS = MAX_MESSAGES;
/** A case, with the cause, the node and the operations that its marks should show. */
export interface BlamedCase extends Case {
  cause: AnyCause | undefined;
  blame: Blame | undefined;
  /** The failed operations, and those that the cause affected. */
  involved: readonly HistoryEntry[];
}

/** The numbers of messages that are shown together or not at all. */
type Group = readonly number[];

/** The messages that may be shown, besides those of the trail. */
interface Candidates {
  /** The messages that may lead to the faulty code. */
  leads: readonly Mark[];
  /** The cause's own messages. */
  evidence: readonly Mark[];
}

/** Returns the largest number of operations to show. All of the problem's own must fit. */
export function maxOperationsOf({ operations }: Case): number {
  return Math.max(MAX_OPERATIONS, operations.length);
}

/** Returns the numbers of the most important messages that fit on a screen. */
export function chooseMessages(
  run: BlamedCase,
  candidates: Candidates,
  copiesOf: CopyLookup,
): Set<number> {
  const { result, table, blame, problem, operations } = run;
  const required = needsAllOperations(problem, table)
    ? operations.flatMap((entry) => clientExchange(entry, table))
    : [];
  const isUnrelated = createUnrelatedTest(run);
  const take = (groups: readonly Group[]) => {
    const related = groups.map((group) => group.filter((m) => !isUnrelated(m)));
    return takeFitting(required, related, table, copiesOf);
  };
  if (isReplicated(run)) return take(replicationGroups(run, candidates));
  const groups = failureGroups(run, candidates);
  const isShrunken = result.isShort && result.outcome !== "valid";
  if (isShrunken) {
    // The last messages of the blamed node would be noise too, so there is no fallback.
    if (isMostlyNoise(run)) return take(groups);
    if (hasOwnData(run)) {
      groups.unshift(...listLossesAndRetries(table).slice(0, MAX_LOSSES));
    }
    groups.push(...shrunkenGroups(run, candidates));
  }
  const chosen = take(groups);
  if (chosen.size > 0) return chosen;
  const fallback = lastMessagesBefore(blame, run).map(alone);
  return take(fallback);
}

/**
 * Whether the remaining messages of a shrunken run would only distract. If such
 * a run is still large, it has lost some messages by chance. Those losses don't
 * explain wrong output, a data race, or an error long after the faults.
 */
function isMostlyNoise(
  { result, history, problem, operations }: BlamedCase,
): boolean {
  // A probe is a request that Gyre sends once the faults have ended.
  const isRefusedLate = operations.some((entry) =>
    entry.probe && isRefused(entry)
  );
  const isUnrelatedToLosses = result.rejections.length > 0 ||
    problem.kind === "data-race" || isRefusedLate;
  return isUnrelatedToLosses && withoutFinal(history).length > MAX_OPERATIONS;
}

/** Leaves out the final operations, which only check the state at the end of a run. */
function withoutFinal(history: readonly HistoryEntry[]): HistoryEntry[] {
  return history.filter(({ final }) => !final);
}

/**
 * Takes the required messages, and then each group that fits beside the earlier
 * ones. One lost message stands for its copies.
 */
function takeFitting(
  required: Group,
  groups: readonly Group[],
  table: MessageTable,
  copiesOf: CopyLookup,
): Set<number> {
  const maxMessages =
    (hasOwnData({ table }) ? MAX_OWN_MESSAGES : MAX_MESSAGES) +
    Math.max(0, required.length - MAX_REQUIRED_SHARE);
  const maxLanes = Math.max(MAX_LANES, countLanes(required, table));
  let chosen = new Set(required);
  for (const group of groups) {
    const extended = new Set(chosen);
    for (const m of group) {
      if (extended.size > maxMessages) break;
      const isShown = copiesOf(m).some((copy) => extended.has(copy));
      if (!isShown) extended.add(m);
    }
    const fits = extended.size <= maxMessages &&
      countLanes([...extended], table) <= maxLanes;
    if (fits) chosen = extended;
  }
  return chosen;
}

/** Counts the nodes and services that send or receive some messages. */
function countLanes(numbers: Group, table: MessageTable): number {
  const messages = numbers.map((m) => messageAt(table, m));
  return listParticipants(messages).filter((id) => !isClient(id)).length;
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
  const errorMoment = findErrorMoment(run.result, run.blame);
  const suspectInputs = listSuspectInputs(run.result, table);
  // The role "last" marks a call after which a client got no reply.
  const lastCalls = leads.filter(({ role }) => role === "last");
  const essential = [
    ...suspectInputs.map(alone),
    ...lastMessagesBefore(errorMoment, run).map(alone),
    ...suspectInputs.map(listExchange),
    ...evidenceGroups.slice(0, LEADING_EVIDENCE),
    ...operations.map((entry) => clientExchange(entry, table)),
    ...lastCalls.map(exchange),
    ...refusalMarks(run.refusals).map(exchange),
  ];
  if (trail.marks.length > 0) {
    const trailExchanges = trail.operations.map((entry) =>
      clientExchange(entry, table)
    );
    return [...essential, ...trailExchanges, ...trail.marks.map(exchange)];
  }
  return [
    ...essential,
    ...onePerSourceLine(leads, table).map(exchange),
    ...evidenceGroups.slice(LEADING_EVIDENCE),
    ...leads.map(toGroup),
  ];
}

/**
 * Returns the groups for nodes that replicate their writes. Most of their
 * messages are routine, so nothing is added only because there is room. The
 * clients' operations come before a cause, which may have many messages.
 */
function replicationGroups(
  run: BlamedCase,
  { leads, evidence }: Candidates,
): Group[] {
  const { result, table, involved, copies } = run;
  const isNews = (message: TracedMessage) => !isHeartbeatOrAnswer(message, run);
  const errorMoment = findErrorMoment(result, run.blame);
  return [
    ...listSuspectInputs(result, table).map(alone),
    ...involved.map((entry) => clientExchange(entry, table)),
    ...[...leads, ...evidence, ...copies].map(alone),
    ...lastMessagesBefore(errorMoment, run, isNews).map(alone),
    ...isReplicatedConflict(run) ? conflictGroups(run) : [],
  ];
}

/** Returns the groups that help to understand replies that contradict each other. */
function conflictGroups(run: BlamedCase): Group[] {
  const { involved, history, table } = run;
  const writes = involved.flatMap((entry) => findReplacedWrite(entry, history));
  return [
    ...writes.map((entry) => clientExchange(entry, table)),
    ...findLateArrival(run).map(alone),
  ];
}

/**
 * Keeps the first lead of each role and message type. The others probably come
 * from the same line of code.
 */
function onePerSourceLine(leads: readonly Mark[], table: MessageTable): Mark[] {
  const leadsByLine = groupBy(
    leads.filter(isWorthTracing),
    ({ m, role }) => `${role} ${messageAt(table, m).body.type}`,
  );
  return [...leadsByLine.values()].map(([first]) => first);
}

/**
 * Returns further groups for a shrunken run, in which any message may matter.
 * If a race or the evidence of a cause already explains the run, it adds at
 * most the clients' requests.
 */
function shrunkenGroups(run: BlamedCase, { evidence }: Candidates): Group[] {
  const { table, history, cause, owners } = run;
  if (racingOperations(run).length > 0) return [];
  const requests = withoutFinal(history);
  const requestGroups = requests.length <= MAX_OPERATIONS
    ? requests.map((entry) => clientExchange(entry, table))
    : [];
  const isExplained = cause !== undefined && canProveCause(cause.kind) &&
    evidence.length > 0;
  if (isExplained) return requestGroups;

  const messages = withoutSetUp(table.messages, table);
  const wholeRun = messages.map(({ m }) => m);
  // This includes a duplicated message of which only one copy was lost.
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

/** Whether the rule for a kind of finding can prove a cause, and gives more than a hint or an observation. */
function canProveCause(kind: AnyCause["kind"]): boolean {
  return ALL_RULES[kind].label === "Cause";
}

/** Returns a group that has only one message. */
function alone({ m }: { m: number }): Group {
  return [m];
}

/** Returns an operation's request and reply, if they were stored. */
function clientExchange(
  entry: HistoryEntry,
  table: MessageTable,
): Group {
  return [table.requestOf(entry), table.replyTo(entry)]
    .flatMap((message) => message?.m ?? []);
}

/** Whether the line of code that sent a marked message is worth showing. */
export function isWorthTracing(
  mark: Mark,
): mark is Mark & Pick<SentBy, "role"> {
  const { role } = mark;
  return role !== "evidence" && role !== "context" && role !== "copy";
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
  const served = withoutFinal(history).filter(({ node }) =>
    node === place.node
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
