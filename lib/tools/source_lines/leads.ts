/**
 * Lists the leads of a failure. A lead is a step whose code is worth reading,
 * such as the handling of the failed request or the sending of a lost message.
 */
import { findWriteName } from "../../testing/checkers/data_kind.ts";
import { isRefused } from "../../testing/checkers/final_errors.ts";
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import { SNAPSHOTS_CHECK } from "../../testing/checkers/snapshots/check_snapshots.ts";
import type { AnyCause } from "../../testing/causes/detectors/cause.ts";
import { findUnansweredRequest } from "../../testing/causes/detectors/missing_reply.ts";
import {
  hasArrived,
  isBetweenNodes,
  isClient,
  isLost,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import {
  contains,
  dataOf,
  isCollection,
} from "../../testing/causes/messages/relevance.ts";
import {
  isBuiltInProblem,
  lookUpOperations,
} from "../../testing/causes/messages/subject.ts";
import { isSentWhileServing } from "../../testing/causes/messages/serving.ts";
import type { Mark, Role } from "../../testing/causes/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Failed } from "../diagnosis/examine.ts";
import { hasOwnData } from "../diagnosis/own_data.ts";
import { isReplicatedConflict } from "../diagnosis/replication.ts";
import { isWorthTracing } from "../diagnosis/selection.ts";
import { lacksSomething } from "../diagnosis/trail/losses.ts";
import type { Place } from "../languages/shared/place.ts";
import type { Rejection } from "../runner/network.ts";

/**
 * The thing that some code did with a message. "built" is like "sent", but
 * includes the functions that only wrap a call. "awaited" stands for the helpers
 * that may react to a missing reply. "could-send" stands for code that
 * could have passed a request on, but has never sent anything.
 */
type Verb = "sent" | "built" | "awaited" | "handled" | "could-send";

/** A pointer to some code of the node. */
export type Lead =
  /** The code that did something with a message. */
  | { verb: Verb; message: TracedMessage }
  /** The function at a place that a checker has named. */
  | { place: Place }
  /** The functions with a name. */
  | { name: string }
  /** The code that runs in threads and timers. */
  | "background"
  /** The threads and timers that send messages, or only those that have stopped. */
  | "senders"
  | "stopped-senders"
  /** The main loop, which reads the input. */
  | "loop";

/** The causes in which a value has never reached the node that lacks it. */
const UNDELIVERED: readonly AnyCause["kind"][] = [
  "value-lost",
  "value-not-sent",
  "value-spreading",
];

/** Returns the leads of a failure, the most promising first. */
export function findLeads(run: Failed): Lead[] {
  const breaches = run.marks.filter(({ role }) => role === "breach");
  if (breaches.length > 0) {
    return breaches.flatMap((mark) => breachLeads(mark, run));
  }
  const repeated = run.marks.filter(({ role }) => role === "repeated");
  if (repeated.length > 0) return repeatedLeads(repeated, run);
  if (run.problem.check === SNAPSHOTS_CHECK) {
    return [{ name: "restore" }, { name: "save" }, ...placeLeads(run)];
  }
  if (findWrongOutput(run)) return wrongOutputLeads(run);
  if (isReplicatedConflict(run)) return replicatedConflictLeads(run);
  const blamed = findBlamedMarks(run);
  const blamedLeads = blamed.flatMap((mark) => markLeads(mark, run));
  const [mainMark] = blamed;
  const refusedCall = leadTo("built", run.refusals?.example);

  // The messages prove a wrong use of a store, so no other code matters.
  if (mainMark?.role === "access") {
    const served = findServedOperation(mainMark, run);
    return [...blamedLeads, ...refusedCall, ...handlerLeads(served, run)];
  }

  const failed = findFailedOperations(run);
  // A request of the set-up is no operation, so it is not among the failed ones.
  const unanswered = leadTo("handled", findUnansweredRequest(run));
  const lastResorts: Lead[] = unanswered.length > 0 ? ["loop"] : [
    ...writerLeads(failed, run),
    ...replicationLeads(run),
  ];
  // A read can't return a value that never reached its node.
  const suspects = isUndelivered(run) ? [] : failed;
  const isSuspect = ({ operation }: Mark) =>
    !isUndelivered(run) || operation !== run.operations[0]?.index;
  return [
    ...refusedCall,
    ...unanswered,
    ...reaperLeads(run),
    ...stalledSenderLeads(run),
    ...timeoutLeads(run),
    ...blamedLeads,
    ...upstreamLeads(failed, run),
    ...unusedSenderLeads(failed, run),
    ...refusalLeads(failed, run),
    ...suspects.flatMap((entry) => handlerLeads(entry, run)),
    ...run.marks.filter(isSuspect).flatMap((mark) => markLeads(mark, run)),
    ...lastResorts,
  ];
}

/**
 * Whether the functions that a lead's code calls may have the mistake. They may
 * have computed a wrong value, but a wrong name is where the message is built.
 * The callees of a stalled protocol would be nearly all of its code.
 */
export function maySuspectCallees(run: Failed): boolean {
  if (run.marks.some(({ role }) => role === "repeated")) return false;
  const output = findWrongOutput(run);
  if (output === undefined) return true;
  const { keys: missingFields = [], values = [] } = output;
  return missingFields.length === 0 && values.length > 0;
}

/**
 * Returns the rejected line of output, if the failure is about its contents. A
 * reply to a client that is gone is only late.
 */
function findWrongOutput(
  { result: { rejections: [first] }, symptoms: { isFlood, isSlow } }: Failed,
): Rejection | undefined {
  return isFlood || isSlow || first?.goneClient ? undefined : first;
}

/** Leads only to the handlers that were at work. The rest of the protocol didn't print the line. */
function wrongOutputLeads(run: Failed): Lead[] {
  const failed = findFailedOperations(run);
  return failed.length > 0
    ? failed.flatMap((entry) => handlerLeads(entry, run))
    : run.marks.flatMap((mark) => markLeads(mark, run));
}

/** Leads to the code that sent a message which breaks Raft, and to the handler if it is a reply. */
function breachLeads({ m }: Mark, { table }: Failed): Lead[] {
  const message = table.at(m);
  const request = table.at(message?.request);
  return [...leadTo("sent", message), ...leadTo("handled", request)];
}

/** Leads only to the code that keeps sending some messages, and to the code that gets them. */
function repeatedLeads(marks: readonly Mark[], { table }: Failed): Lead[] {
  // The last message is the answer, whose handler should have ended the repeats.
  return marks.toReversed().flatMap(({ m }) => [
    ...leadTo("handled", table.at(m)),
    ...leadTo("sent", table.at(m)),
  ]);
}

/**
 * Leads only to the code behind a cause, or behind a reply that a node gave on
 * its own. Any other part of a protocol such as Raft would be a guess.
 */
function replicatedConflictLeads({ marks, table }: Failed): Lead[] {
  return marks.filter(isWorthTracing).flatMap(({ m, role }) => {
    const message = table.at(m);
    const request = role === "reply" ? table.at(message?.request) : undefined;
    return [...leadTo("sent", message), ...leadTo("handled", request)];
  });
}

/**
 * If a check of callbacks has failed, leads to the methods that it names, and to the
 * background work, because a timer may remove expired callbacks.
 */
function reaperLeads(run: Failed): Lead[] {
  if (!isBuiltInProblem(run, "callbacks", "calls")) return [];
  return [...placeLeads(run), "background"];
}

/**
 * If a result lacks something, leads to the background senders that have
 * stopped. If it is a value of a set, the others have fallen behind: they still
 * send, but not that value.
 */
function stalledSenderLeads(run: Failed): Lead[] {
  if (!lacksSomething(run) || run.marks.some(deliversValue)) return [];
  return [isUndelivered(run) ? "senders" : "stopped-senders"];
}

/** In a user's workload, leads to the code that waited for each reply that never came. */
function timeoutLeads(run: Failed): Lead[] {
  if (!hasOwnData(run)) return [];
  const { marks, table } = run;
  return marks.flatMap(({ m }) => table.at(m) ?? []).filter(isLost)
    .flatMap((lost) => leadTo("awaited", table.at(lost.request) ?? lost));
}

function isUndelivered({ cause }: Failed): boolean {
  return cause !== undefined && UNDELIVERED.includes(cause.kind);
}

/** Leads to the places that the failed check names. */
function placeLeads({ problem: { places = [] } }: Failed): Lead[] {
  return places.map((place) => ({ place }));
}

/** Leads to the code that wrote and spread the data, if a wrong reply only repeats its node's input. */
function upstreamLeads(failed: readonly HistoryEntry[], run: Failed): Lead[] {
  if (!failed.some((entry) => repeatsInput(entry, run))) return [];
  return [...writerLeads(failed, run), ...replicationLeads(run)];
}

/** Leads to the handlers of the writes that the failed reads depend on. */
function writerLeads(failed: readonly HistoryEntry[], run: Failed): Lead[] {
  return failed.flatMap((read) => handlerLeads(findWrite(read, run), run));
}

/** Leads to the senders of refusals, because a node may refuse a request before its handler gets it. */
function refusalLeads(
  failed: readonly HistoryEntry[],
  { table }: Failed,
): Lead[] {
  return failed.filter(isRefused)
    .flatMap((entry) => leadTo("sent", table.replyTo(entry)));
}

/**
 * Returns the marks that blame a message: first accesses to a store, then lost
 * messages, and then messages that carried the value in question.
 */
function findBlamedMarks({ marks }: Failed): Mark[] {
  const withRoles = (...roles: Role[]) =>
    marks.filter(({ role }) => roles.includes(role));
  // The latest loss comes first, because the code that made the last attempt is
  // the code that gave up.
  const lost = withRoles("lost", "missed").sort((a, b) => b.m - a.m);
  return [...withRoles("access"), ...lost, ...withRoles("carrier")];
}

/** Returns the operations with wrong results, or else the first one that is involved. */
function findFailedOperations(
  { history, involved, problems: { contrast } }: Failed,
): HistoryEntry[] {
  const numbers = contrast?.found.map(({ operation }) => operation);
  const wrong = lookUpOperations(history, numbers);
  return wrong.length > 0 ? wrong : involved.slice(0, 1);
}

/**
 * Returns any write of the kind that a read depends on. All such writes have
 * the same handler.
 */
function findWrite(
  read: HistoryEntry,
  { history, table }: Failed,
): HistoryEntry | undefined {
  const writer = findWriteName(read, table.dataKind);
  if (writer === undefined) return undefined;
  return history.find(({ f }) => f === writer);
}

/** Returns the operation for which a node has called a store. */
function findServedOperation(
  { m }: Mark,
  { table, owners, involved, history }: Failed,
): HistoryEntry | undefined {
  const access = table.at(m);
  if (access === undefined) return undefined;
  return owners.get(access) ??
    [...involved, ...history].find((entry) =>
      isSentWhileServing(access, entry, table)
    );
}

function leadTo(verb: Verb, message: TracedMessage | undefined): Lead[] {
  return message ? [{ verb, message }] : [];
}

function handlerLeads(
  entry: HistoryEntry | undefined,
  { table }: Failed,
): Lead[] {
  return entry ? leadTo("handled", table.requestOf(entry)) : [];
}

/** Leads to the sender of a marked message, and to its handler if it has reached a node. */
function markLeads(mark: Mark, { table }: Failed): Lead[] {
  const message = table.at(mark.m);
  if (message === undefined) return [];
  const isHandled = message.arrivals > 0 &&
    (isBetweenNodes(message) || isClient(message.src));
  const handled = isHandled ? leadTo("handled", message) : [];
  // If the value has arrived, its sender is not at fault.
  if (deliversValue(mark)) return handled;
  return [...leadTo("sent", message), ...handled];
}

function deliversValue({ labels }: Mark): boolean {
  return labels.some(({ kind }) => kind === "gets-value");
}

/** Leads to the code that could have passed the failed requests on, such as a timer, if a node never sent anything. */
function unusedSenderLeads(
  failed: readonly HistoryEntry[],
  { notes, table }: Failed,
): Lead[] {
  if (!notes.some(({ kind }) => kind === "never-sent")) return [];
  const requests = failed.map((entry) => table.requestOf(entry));
  return [
    "background",
    ...requests.flatMap((request) => leadTo("could-send", request)),
  ];
}

/**
 * Returns the leads to the code that spreads a write: the senders and handlers
 * of each type of message between nodes. If something failed to happen although
 * the first operation succeeded, it adds the background work and the set-up.
 */
function replicationLeads(run: Failed): Lead[] {
  const { table, symptoms, operations: [first] } = run;
  const byType = groupBy(
    table.internal.filter(isBetweenNodes),
    ({ body }) => body.type,
  );
  const exchanges = [...byType.values()].flatMap((messages) => [
    ...leadTo("sent", messages[0]),
    ...leadTo("handled", messages.find(hasArrived)),
  ]);
  if (!symptoms.isOmission || first?.status !== "ok") return exchanges;
  return [
    ...exchanges,
    "background",
    ...setUpLeads(run.cause?.node ?? first.node, run),
  ];
}

/**
 * The set-up names a node's peers. So if the blamed node never sent anything to
 * the failed node, this leads to the set-up's handlers: `topology`, then `init`.
 */
function setUpLeads(
  node: string,
  { table, blame, history, result: { setUp = [] } }: Failed,
): Lead[] {
  const sender = blame?.node === node ? undefined : blame?.node;
  const hasHeard = table.internal.some(({ src, dest }) =>
    dest === node && (sender === undefined || src === sender)
  );
  if (hasHeard || history.every((entry) => entry.node === node)) return [];
  return table.messages.slice(0, setUp.length)
    .filter(({ src, dest }) => isClient(src) && dest === node)
    .reverse()
    .flatMap((request) => leadTo("handled", request));
}

/**
 * Whether a wrong reply only repeats what stores and peers gave its node during
 * the request. The mistake then happened earlier.
 */
function repeatsInput(
  entry: HistoryEntry,
  { table, problem, marks }: Failed,
): boolean {
  const reply = table.replyTo(entry);
  if (entry.status !== "ok" || !reply) return false;
  if (problem.kind === "wrong-order") return false;
  // A node that never got a value can't have it in its set.
  if (isBuiltInProblem({ problem, table }, "set")) {
    return !marks.some(deliversValue);
  }
  const { request: requestM, m: replyM } = reply;
  if (requestM === undefined) return false;
  const inputs = table.internal
    .filter(({ m, dest }) => requestM < m && m < replyM && dest === entry.node)
    .map(({ body }) => dataOf(body));
  return inputs.length > 0 && hasSameMistake(inputs, problem);
}

/** Whether the data that a node received already has the mistake of its reply. */
function hasSameMistake(
  inputs: readonly Record<string, unknown>[],
  { kind, values: [wrongValue] = [] }: Failed["problem"],
): boolean {
  if (kind === "missing-values") {
    // Only an input with a list of values could have had the missing one.
    const hasLists = inputs.flatMap(Object.values).some(isCollection);
    return hasLists && !contains(inputs, wrongValue);
  }
  if (contains(inputs, wrongValue)) return true;
  if (kind !== "wrong-sum") return false;
  // A counter's node may only have added up the counts that it has read.
  const sum = inputs.reduce((total, { value = 0 }) => total + Number(value), 0);
  return sum === wrongValue;
}
