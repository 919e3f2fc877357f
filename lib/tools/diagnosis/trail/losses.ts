/**
 * Finds the messages that a node never got before it returned a wrong result.
 * A final read is one at the end of a test, when the nodes have had time to
 * repeat their lost messages.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { lacksData } from "../../../testing/checkers/traits.ts";
import { findWrongValues } from "../../../testing/causes/messages/focus.ts";
import { isNonZeroId } from "../../../testing/causes/messages/linker.ts";
import {
  bySendOrder,
  hasArrived,
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import {
  containsUnderKey,
  hasData,
  isCollection,
} from "../../../testing/causes/messages/relevance.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { preferRequests } from "./prefer_requests.ts";
import { groupById } from "./resent.ts";

/** Lost messages that might have corrected a wrong result. */
export interface Losses {
  /** The lost messages, which all have the same type and receiver. */
  messages: Readonly<NonEmpty<TracedMessage>>;
  /** Whether the wrong result is a final read, and no later message has made up for them. */
  isFinal: boolean;
  /** The amount that a counter lacks, if one of their fields adds up to it. */
  sum?: number | undefined;
  /** The number of lost messages. Copies count once if the `sum` counts them once. */
  count: number;
}

/**
 * Finds the losses before `reply`, the wrong reply to `operation`. It prefers
 * final losses.
 */
export function findLosses(
  operation: HistoryEntry,
  reply: TracedMessage,
  subject: Subject,
): Losses | undefined {
  if (!lacksSomething(subject)) return undefined;
  const fromPeers = listPeerMessagesBefore(reply, subject.table);
  const candidates = selectRelevant(fromPeers, subject)
    .flatMap(splitByType)
    .flatMap((ofOneType) =>
      findLossesAmong(ofOneType, operation, subject) ?? []
    );
  return candidates.find(({ isFinal }) => isFinal) ?? candidates[0];
}

/** Returns the messages with data that peers had sent to a node before its reply. */
export function listPeerMessagesBefore(
  reply: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  return table.internal.filter((message) =>
    message.m < reply.m && message.dest === reply.src &&
    isBetweenNodes(message) && hasData(message)
  );
}

/** Returns one list for each type of message. */
export function splitByType(
  messages: readonly TracedMessage[],
): NonEmpty<TracedMessage>[] {
  return [...groupBy(messages, ({ body }) => body.type).values()];
}

/**
 * Whether the wrong result lacks something. A lost message can't explain any
 * other kind of result.
 */
export function lacksSomething({ problem }: Subject): boolean {
  if (problem.kind !== "wrong-sum") return lacksData(problem);
  const { result, least } = readWrongSum(problem.values ?? []);
  return result < least;
}

/** Names the values of a "wrong-sum" problem: a read's result, and the range of the allowed sums. */
export function readWrongSum(
  [result, least, most]: readonly unknown[],
): { result: number; least: number; most: number } {
  return { result: Number(result), least: Number(least), most: Number(most) };
}

/**
 * Returns the lists of messages to examine. Without a key, that is one list of
 * all messages except mere acknowledgements. With a key, there is a list for
 * each wrong value whose carriers were all lost.
 */
function selectRelevant(
  sent: readonly TracedMessage[],
  subject: Subject,
): (readonly TracedMessage[])[] {
  const key = subject.problem.keys?.[0];
  if (key === undefined) return [preferRequests(sent, subject.table)];
  return findWrongValues(subject)
    .map((value) =>
      sent.filter(({ body }) => containsUnderKey(body, key, value))
    )
    .filter((carriers) => carriers.every(isLost));
}

/**
 * Finds the lost messages that may explain an operation's wrong result. It
 * prefers those that add up to the amount that a counter lacks.
 *
 * @param sent The messages of one type to the node.
 */
function findLossesAmong(
  sent: readonly TracedMessage[],
  { final }: HistoryEntry,
  subject: Subject,
): Losses | undefined {
  const { table } = subject;
  const lost = sent.filter(isLost);
  if (!isNonEmpty(lost)) return undefined;
  const hasTwin = createTwinTest(sent, table);

  const sum = findMissingSum(sent, subject);
  if (sum !== undefined) {
    // All losses count here, because a twin must have carried another addition.
    // A message without a twin is the clearer example, so it comes first.
    const messages = lost.sort((a, b) =>
      Number(hasTwin(a)) - Number(hasTwin(b))
    );
    const losses = { messages, count: messages.length, isFinal: final };
    return final ? { ...losses, sum } : losses;
  }
  const withoutCopies = findSumWithoutCopies(sent, subject);
  if (withoutCopies) return { ...withoutCopies, isFinal: final };

  const withoutTwin = lost.filter((message) => !hasTwin(message));
  return findUnrepairedLosses(withoutTwin, sent, final, table);
}

/**
 * Returns a test for whether a message has a twin: a message in `sent` that has
 * arrived, with the same sender and content.
 */
function createTwinTest(
  sent: readonly TracedMessage[],
  table: MessageTable,
): (message: TracedMessage) => boolean {
  const contentKeyOf = (message: TracedMessage) =>
    `${message.src} ${table.contentOf(message)}`;
  const received = new Set(sent.filter(hasArrived).map(contentKeyOf));
  return (message) => received.has(contentKeyOf(message));
}

/**
 * Returns the losses that no later message has clearly made up for. At a final
 * read, it prefers those after which the sender got no message through.
 */
function findUnrepairedLosses(
  lost: readonly TracedMessage[],
  sent: readonly TracedMessage[],
  isFinalRead: boolean,
  table: MessageTable,
): Losses | undefined {
  const { lasting, doubtful } = compareWithLaterMessages(lost, sent, table);
  // Before the final read, a node may still be about to repeat them.
  const isFinal = isFinalRead && lasting.length > 0;
  const messages = isFinal ? lasting : doubtful;
  if (!isNonEmpty(messages)) return undefined;
  return { messages, count: messages.length, isFinal };
}

/**
 * Classifies lost messages by whether a later message may have made up for them.
 * A later message does so if it carries the sender's whole state.
 * - `lasting`: the losses after which the sender got no message through.
 * - `doubtful`: all losses that were not clearly made up for, including the
 *   lasting ones.
 */
function compareWithLaterMessages(
  lost: readonly TracedMessage[],
  sent: readonly TracedMessage[],
  table: MessageTable,
): { lasting: TracedMessage[]; doubtful: TracedMessage[] } {
  const notLost = sent.filter((message) => !isLost(message));
  const bySender = groupBy(notLost, ({ src }) => src);
  const lastTwoAfter = ({ src, m }: TracedMessage) =>
    (bySender.get(src) ?? []).slice(-2).filter((later) => later.m > m);
  // A peer that keeps repeating one message sends its whole state.
  const isMadeUpFor = (message: TracedMessage) => {
    const [previous, last] = lastTwoAfter(message);
    if (!previous || !last) return false;
    return table.contentOf(previous) === table.contentOf(last);
  };
  return {
    lasting: lost.filter((message) => lastTwoAfter(message).length === 0),
    doubtful: lost.filter((message) => !isMadeUpFor(message)),
  };
}

/**
 * Finds the messages of which all copies were lost, if they add up to the
 * missing amount when each counts once. A copy repeats an id in its data, or the
 * `msg_id`.
 */
function findSumWithoutCopies(
  sent: readonly TracedMessage[],
  subject: Subject,
): Omit<Losses, "isFinal"> | undefined {
  if (subject.problem.kind !== "wrong-sum") return undefined;
  // A message without an id is a group of its own.
  const copyKeyOf = (message: TracedMessage) =>
    isNonZeroId(message.body.msg_id)
      ? `${message.src} ${message.body.msg_id}`
      : message;
  const groups = groupById(sent, subject.table) ??
    [...groupBy(sent, copyKeyOf).values()];
  const lostGroups = groups.filter((copies) => copies.every(isLost));
  const messages = lostGroups.flat().sort(bySendOrder);
  if (!isNonEmpty(messages)) return undefined;
  const distinct = groups.map((copies) =>
    copies.find((copy) => !isLost(copy)) ?? copies[0]
  );
  // Some nodes give all their messages the same id, but true copies also have
  // the same amount.
  const isSameInCopies = (field: string) =>
    groups.every((copies) => haveSameAmount(copies, field, subject.table));
  const sum = findMissingSum(distinct, subject, isSameInCopies);
  if (sum === undefined) return undefined;
  return { messages, count: lostGroups.length, sum };
}

function haveSameAmount(
  messages: readonly TracedMessage[],
  field: string,
  table: MessageTable,
): boolean {
  const amountOf = (message: TracedMessage) =>
    sumNumbers(table.payloadOf(message)[field]);
  return new Set(messages.map(amountOf)).size === 1;
}

/**
 * Returns the amount that a counter lacks, if one field of the lost messages in
 * `sent` adds up to that amount.
 *
 * @param mayHoldAmount Selects the fields to try.
 */
function findMissingSum(
  sent: readonly TracedMessage[],
  { table, problem: { kind, values = [] } }: Subject,
  mayHoldAmount: (field: string) => boolean = () => true,
): number | undefined {
  if (table.dataKind !== "counter" || kind !== "wrong-sum") return undefined;
  const { result, least, most } = readWrongSum(values);
  // If a range of sums is allowed, the missing amount is unknown.
  if (least !== most) return undefined;
  const missing = least - result;
  const payloads = sent.filter(isLost).map((lost) => table.payloadOf(lost));
  if (!isNonEmpty(payloads)) return undefined;
  const addsUp = (field: string) =>
    sumNumbers(payloads.map((payload) => payload[field])) === missing &&
    passesOnAdditions(field, sent, table);
  const fields = Object.keys(payloads[0]);
  // In a few messages, a counter beside the data may match the amounts by chance.
  const mayBeCounter = (field: string) =>
    fields.length > 1 && neverFalls(field, sent, table);
  const hasMissingAmount = fields.some((field) =>
    mayHoldAmount(field) && addsUp(field) && !mayBeCounter(field)
  );
  return hasMissingAmount ? missing : undefined;
}

/** Whether no sender has put a smaller number into a field than it did before. */
function neverFalls(
  field: string,
  sent: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const lastBySender = new Map<string, number>();
  for (const message of sent) {
    const number = sumNumbers(table.payloadOf(message)[field]);
    if (number < (lastBySender.get(message.src) ?? -Infinity)) return false;
    lastBySender.set(message.src, number);
  }
  return true;
}

/**
 * Whether a field has the amounts that clients added at each sender, one by one
 * or in batches. After additions of 1, 2 and 4, that holds for the amounts 3 and
 * 4. Any other small numbers may add up to a missing amount by chance.
 */
function passesOnAdditions(
  field: string,
  sent: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  return [...groupBy(sent, ({ src }) => src)].every(([sender, messages]) => {
    const additions = table.history.filter(({ f, node, status }) =>
      f === "add" && status === "ok" && node === sender
    );
    const totals = new Set(runningTotals(additions.map(({ value }) => value)));
    const amounts = messages.map((message) => table.payloadOf(message)[field]);
    return runningTotals(amounts).every((total) => totals.has(total));
  });
}

/** Returns the sum of each prefix of `values`, starting with the empty one. */
function runningTotals(values: readonly unknown[]): number[] {
  let total = 0;
  const totals = [total];
  for (const value of values) {
    total += sumNumbers(value);
    totals.push(total);
  }
  return totals;
}

/**
 * Adds up the numbers in a field. A missing value counts as 0, and text that
 * isn't a number is `NaN`.
 */
function sumNumbers(value: unknown): number {
  return isCollection(value)
    ? Object.values(value).reduce((sum, item) => sum + sumNumbers(item), 0)
    : Number(value ?? 0);
}
