/**
 * Marks the messages that show a run's first problem or hint. A mark has the
 * number of a message (`m`), its role in the failure, and the labels that a
 * timeline prints beside it.
 *
 * The marks come from five sources:
 * - The trail: the messages that led to a wrong result.
 * - The evidence: the messages that prove a cause.
 * - The leads: the messages whose senders may be the faulty code.
 * - The copies: the messages that took a contradicted write to other nodes.
 * - The context: other messages for which the screen has room.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import {
  mark,
  markReplies,
  MAX_EVIDENCE,
} from "../../testing/causes/rules/marks.ts";
import { ALL_RULES } from "../../testing/causes/rules/programs.ts";
import { findMissingAddition } from "../../testing/causes/detectors/missing_value.ts";
import {
  isClient,
  isLost,
  linkOf,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { isSentWhileServing } from "../../testing/causes/messages/serving.ts";
import type { Route } from "../../testing/causes/messages/spread.ts";
import type { Subject } from "../../testing/causes/messages/subject.ts";
import { formatValue, MAX_WORD_LENGTH } from "../../testing/causes/phrases.ts";
import type {
  Label,
  Mark,
  Role,
  StoredMark,
} from "../../testing/causes/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { labelBacklog } from "./backlog.ts";
import { type CopyLookup, createCopyLookup } from "./lost_copies.ts";
import { messageAt } from "./message_at.ts";
import { listOwnedCalls } from "./owners.ts";
import { refusalMarks } from "./refusals.ts";
import { followsPeerInput, isReplicatedConflict } from "./replication.ts";
import { type BlamedCase, chooseMessages } from "./selection.ts";
import { findServedRequests } from "./served_requests.ts";
import { classifyCall } from "./trail/calls.ts";
import { waitingMarks } from "./waiting_marks.ts";

/** The label of a message that the network has lost. */
export const LOST: Label = { kind: "lost", text: "lost" };
const MAY_SERVE_OTHER: Label = {
  kind: "node-call",
  text: "may serve another request",
};
const NO_REPLY: Label = { kind: "no-reply", text: "no reply in time" };

/** The roles of the messages that a node sends while it serves an operation. */
const CALL_ROLES: readonly Role[] = ["read", "write", "call", "last"];

/** Returns one mark for each message that should be shown, by importance. */
export function markFailure(run: BlamedCase): Mark[] {
  const { cause, table, trail, copies } = run;
  // A cycle of locks has all calls that matter, and names their requests.
  const evidence = trail.lockCycle ? [] : markEvidence(cause?.messages ?? []);
  const leads = markLeads(run, evidence);
  const copiesOf = createCopyLookup(table);
  const chosen = chooseMessages(run, { leads, evidence }, copiesOf);
  const requests = trail.lockCycle ? [] : findServedRequests(chosen, table);
  for (const m of requests) chosen.add(m);
  const context = [...chosen].flatMap((m) => mark(table.at(m), "context"));
  const marks = [
    ...trail.marks,
    ...refusalMarks(run.refusals),
    ...leads,
    ...evidence,
    ...copies,
    ...context,
  ]
    .filter(({ m }) => chosen.has(m));
  const marksByMessage = groupBy(marks, ({ m }) => m);
  return [...marksByMessage.values()]
    .map((group) => mergeMarks(group, run, copiesOf))
    // A message that has its own row must not be counted again.
    .map((merged) => ({
      ...merged,
      alike: merged.alike?.filter((m) => !chosen.has(m)),
    }));
}

/**
 * Marks the leads: the messages that the cause's rule points to, and the calls
 * to services that the involved operations made.
 */
function markLeads(run: BlamedCase, evidence: readonly Mark[]): Mark[] {
  const { cause, table, involved, owners } = run;
  const ruleMarks = cause
    ? ALL_RULES[cause.kind].marks(cause, run)
    : markReplies(run);
  const serviceCalls = involved
    .flatMap((operation) => listOwnedCalls(operation, owners))
    .filter(({ dest }) => table.roleOf(dest) === "service");
  // The latest call comes first, because it decided the operation's result.
  const callMarks = serviceCalls.reverse().flatMap((call) =>
    mark(call, classifyCall(call))
  );
  // The evidence shows one lost message for each link and type, and leaves out
  // the similar ones.
  const isFolded = ({ m, role }: Mark) =>
    role === "lost" && !evidence.some((shown) => shown.m === m);
  const isOnlyPassedOn = ({ m, role }: Mark) =>
    role === "reply" && isReplicatedConflict(run) &&
    followsPeerInput(messageAt(table, m), table);
  return [...waitingMarks(run), ...ruleMarks, ...callMarks].filter((lead) =>
    !isFolded(lead) && !isOnlyPassedOn(lead)
  );
}

/** Merges the marks of one message. The first of them decides its role. */
function mergeMarks(
  marks: NonEmpty<Mark>,
  run: BlamedCase,
  copiesOf: CopyLookup,
): Mark {
  const { m, role } = marks[0];
  const message = messageAt(run.table, m);
  const operation = run.table.operationOf(message) ?? run.owners.get(message);
  const labels = collectLabels(message, marks, run);
  // A mark may already name the messages that it stands for. Otherwise, it
  // stands for the lost copies of its message.
  const markWithAlike = marks.find((given) => given.alike?.length);
  // The repeats of a write's copy are only a leader's routine.
  const repeats = role === "copy" ? [] : copiesOf(m);
  const alike = markWithAlike?.alike ?? repeats;
  return { m, role, labels, operation: operation?.index, alike };
}

/**
 * Joins the labels of a message's marks with the general labels, such as
 * "lost". A reply without any of those is labelled with its operation.
 */
function collectLabels(
  message: TracedMessage,
  marks: NonEmpty<Mark>,
  run: BlamedCase,
): Label[] {
  const givenLabels = marks.flatMap((given) => given.labels);
  const labels = [...labelDefect(message, run), ...withoutRepeats(givenLabels)];
  if (isLost(message)) labels.push(LOST);
  if (marks[0].role === "call") labels.push(...labelBacklog(message, run));
  const isCall = CALL_ROLES.includes(marks[0].role);
  const namesOwner = givenLabels.some(({ kind }) => kind === "lock");
  if (isCall && !namesOwner && mayServeOtherRequest(message, run)) {
    labels.push(MAY_SERVE_OTHER);
  }
  return labels.length > 0 ? labels : labelOperation(message, run);
}

function withoutRepeats(labels: readonly Label[]): Label[] {
  const byText = new Map(labels.map((label) => [label.text, label]));
  return [...byText.values()];
}

/**
 * Whether a node sent a call during one of the failure's operations, but may
 * have sent it for another operation that was open at the time.
 */
function mayServeOtherRequest(
  call: TracedMessage,
  { history, involved, owners, table }: BlamedCase,
): boolean {
  if (owners.has(call)) return false;
  const open = history.filter((entry) =>
    isSentWhileServing(call, entry, table)
  );
  return open.length > 1 && open.some((entry) => involved.includes(entry));
}

/** Converts a mark to the form in `results.json`, which omits empty fields. */
export function storedMark(
  { m, role, labels, operation, alike = [] }: Mark,
): StoredMark {
  const joined = labels.map(({ text }) => text).join(", ");
  const label = joined === "" ? undefined : joined;
  const more = alike.length === 0 ? undefined : alike.length;
  return { m, role, label, operation, more };
}

/**
 * Marks a cause's messages. One lost message stands for the later ones with the
 * same sender, receiver and type.
 */
function markEvidence(messages: readonly TracedMessage[]): Mark[] {
  // A message that has arrived is its own key, and so forms its own group.
  const groupKeyOf = (message: TracedMessage) =>
    isLost(message) ? `${linkOf(message)} ${message.body.type}` : message;
  const groups = [...groupBy(messages, groupKeyOf).values()];
  return groups.slice(0, MAX_EVIDENCE).flatMap(([first, ...rest]) =>
    mark(first, "evidence", { alike: rest.map(({ m }) => m) })
  );
}

/** Says what is wrong with a client's request, or with its reply. */
function labelDefect(message: TracedMessage, run: BlamedCase): Label[] {
  const operation = run.table.operationOf(message);
  if (operation === undefined) return [];
  const isRequest = message.dest === operation.node;
  if (isRequest) return operation.unanswered ? [NO_REPLY] : [];
  const addition = findMissingAddition(run);
  if (!addition || !isFailedRead(operation, run)) return [];
  const value = formatValue(addition.value, MAX_WORD_LENGTH);
  const text = `lacks the value ${value}`;
  return [{ kind: "lacks-value", text }];
}

/** Whether an operation is a read that lacks the missing addition. */
function isFailedRead(
  operation: HistoryEntry,
  { cause, operations }: BlamedCase,
): boolean {
  const [reportedRead] = operations;
  if (operation === reportedRead) return true;
  // The cause may concern another node's read than the one that the checker reported.
  const [_addition, otherRead] = cause?.operations ?? [];
  return operation === otherRead && !operations.includes(operation);
}

/** Names the reply to one of the problem's operations, except for the addition that a read lacks. */
function labelOperation(message: TracedMessage, subject: Subject): Label[] {
  const operation = subject.table.operationOf(message);
  if (operation === undefined || !isClient(message.dest)) return [];
  if (operation === findMissingAddition(subject)) return [];
  if (!subject.operations.includes(operation)) return [];
  return [{ kind: "operation", text: `operation ${operation.index}` }];
}

/** Marks the longest step of a value's route. */
export function slowestMarks({ hops }: Route): Mark[] {
  const durationOf = (hop: Route["hops"][number]) => hop.keptMs + hop.travelMs;
  const [slowest] = hops.toSorted((a, b) => durationOf(b) - durationOf(a));
  return slowest ? [{ m: slowest.m, role: "slow", labels: [] }] : [];
}
