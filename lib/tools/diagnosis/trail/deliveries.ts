/**
 * Counts the peers' messages to a node with a wrong sum: those that never
 * arrived, and those that arrived more than once. A counter that passes on its
 * additions loses the first kind, and may count the second kind twice.
 */
import { deltaOf } from "../../../testing/checkers/counter_sums.ts";
import { possibleAdds } from "../../../testing/checkers/reads.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import {
  hasArrived,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import { REACTION_MS } from "../../../testing/causes/messages/timing.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import { listPeerMessagesBefore, readWrongSum, splitByType } from "./losses.ts";
import { preferRequests } from "./prefer_requests.ts";
import { type Copies, groupCopies, listAdditionsAt } from "./resent.ts";

/** Matches a number other than 0, but not a name such as "n1". */
const NON_ZERO = /\b[1-9]/;

/** Some messages, in the order of their sending. */
type Messages = NonEmpty<TracedMessage>;

/** The fate of the messages of one type to one node. */
export interface Deliveries {
  /** Any of the messages. */
  sample: TracedMessage;
  /** Whether some messages were recognized as resent copies. They count once. */
  areCopiesJoined: boolean;
  total: number;
  /** The first copy of each message that never arrived. */
  lost: readonly TracedMessage[];
  repeated: readonly Repeat[];
  /**
   * The messages whose replies were lost, so that their senders may have resent
   * them. They are listed if the sum is too large, and copies can't be recognized.
   */
  unconfirmed: readonly TracedMessage[];
}

/** A message that had arrived several times before the wrong reply. */
interface Repeat {
  /** The copy that arrived second. */
  copy: TracedMessage;
  arrivals: number;
}

/** Counts the messages before a wrong sum, if a loss or a repeat among them may explain it. */
export function countDeliveries(subject: Subject): Deliveries | undefined {
  const { problem, table, history, isTruncated, operations: [read] } = subject;
  const reply = read && table.replyTo(read);
  if (problem.kind !== "wrong-sum" || !reply || isTruncated) return undefined;
  const fromPeers = listPeerMessagesBefore(reply, table);
  const byType = splitByType(preferRequests(fromPeers, table));
  const sent = selectMainType(byType, table);
  if (sent === undefined) return undefined;

  const { result, most } = readWrongSum(problem.values ?? []);
  const isTooLarge = result > most;
  const groups = groupCopies(sent, table);
  const areCopiesJoined = groups.length < sent.length;
  const lost = groups.filter((copies) => copies.every(isLost))
    .map(([first]) => first);
  const repeated = groups.flatMap((copies) => findRepeat(copies, reply) ?? []);
  const unconfirmed = isTooLarge && !areCopiesJoined && sent.length > 1
    ? sent.filter((message) => hasLostReply(message, table))
    : [];

  const sendersOfState = findSendersOfState(byType, table);
  const isAddition = ({ src }: TracedMessage) => !sendersOfState.has(src);
  const canFall = possibleAdds(history).some((entry) => deltaOf(entry) < 0);
  const mayExplain = isTooLarge
    ? repeated.length + unconfirmed.length > 0 ||
      (canFall && lost.some(isAddition))
    : [...lost, ...repeated.map(({ copy }) => copy)].some(isAddition);
  if (!mayExplain) return undefined;
  const [sample, total] = [sent[0], groups.length];
  return { sample, areCopiesJoined, total, lost, repeated, unconfirmed };
}

/** Returns the messages of the type that most often has a payload, which a heartbeat lacks. */
function selectMainType(
  byType: readonly Messages[],
  table: MessageTable,
): Messages | undefined {
  const countPayloads = (ofOneType: Messages) =>
    ofOneType.filter((message) => table.hasPayload(message)).length;
  return byType.toSorted((a, b) => countPayloads(b) - countPayloads(a))[0];
}

function findRepeat(
  copies: Copies,
  reply: TracedMessage,
): Repeat | undefined {
  const arrivals = copies.flatMap((copy) =>
    [copy.arrivedMs, ...copy.againMs ?? []]
      .filter((ms) => ms <= reply.sentMs)
      .map((ms) => ({ copy, ms }))
  );
  const [_first, second] = arrivals.sort((a, b) => a.ms - b.ms);
  return second && { copy: second.copy, arrivals: arrivals.length };
}

function hasLostReply(message: TracedMessage, table: MessageTable): boolean {
  const reply = table.firstReplyTo(message);
  return reply !== undefined && isLost(reply);
}

/** Returns the peers whose whole state has arrived, which makes up for their lost messages. */
function findSendersOfState(
  byType: readonly Messages[],
  table: MessageTable,
): Set<string> {
  const splitBySender = (messages: Messages) => [
    ...groupBy(messages, ({ src }) => src).values(),
  ];
  const withState = byType.flatMap(splitBySender)
    .filter((messages) => endsWithState(messages, table));
  return new Set(withState.map(([{ src }]) => src));
}

/**
 * Whether a sender's last message has arrived with its whole state: it has the
 * sender's total, or repeats the one before although nothing was added.
 */
function endsWithState(messages: Messages, table: MessageTable): boolean {
  const [previous, last] = [messages.at(-2), lastItem(messages)];
  // An empty batch is repeated, too, but makes up for nothing.
  if (!hasArrived(last) || !hasAmount(last, table)) return false;
  const additions = listAdditionsAt(last.src, table)
    .filter(({ invokedAt }) => invokedAt <= last.sentMs);
  const total = additions.reduce((sum, entry) => sum + deltaOf(entry), 0);
  const isPeriodic = previous !== undefined &&
    last.sentMs > (additions.at(-1)?.invokedAt ?? 0) + REACTION_MS &&
    table.contentOf(previous) === table.contentOf(last);
  return isPeriodic || table.carries(last, total);
}

/** Whether a message's payload has a number other than 0. */
function hasAmount(
  message: TracedMessage,
  table: MessageTable,
): boolean {
  return NON_ZERO.test(canonical(Object.values(table.payloadOf(message))));
}

/** Marks an example of each fate. */
export function deliveryMarks(deliveries: Deliveries): Mark[] {
  const { lost, repeated: [repeat], unconfirmed } = deliveries;
  const times = repeat?.arrivals === 2 ? "twice" : `${repeat?.arrivals} times`;
  const label = { kind: "arrived-again", text: `arrived ${times}` } as const;
  return [
    ...mark(repeat?.copy, "input", { label }),
    ...mark(unconfirmed[0], "input"),
    ...mark(lost[0], "evidence"),
  ];
}
