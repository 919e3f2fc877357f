/**
 * Explains a flood: a run with far too many messages. A flood is either a
 * forwarding loop, in which nodes forward a message to each other forever, or a
 * storm, in which one node keeps resending a message.
 */
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { isError, linkOf, type TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { findErrorLoop } from "./error_loop.ts";
import type { Flood, ForwardingLoop, Storm } from "./flood.ts";
import { findForwardingLoop } from "./forwarding_loop.ts";
import { findUnansweredRequest } from "./missing_reply.ts";
import { remedyForRepeats } from "./repeats.ts";
import { findSimulatedLoop } from "./simulated_loop.ts";

/** The minimum number of messages per client request that counts as a storm. */
export const STORM_PER_REQUEST = 100;
/** A request may reasonably cause this many messages for each pair of nodes. */
const MAX_MESSAGES_PER_NODE_PAIR = 10;
/**
 * Traffic is repetitive if the mean number of copies per message exceeds this.
 */
const MAX_MEAN_COPIES = 5;
/**
 * If acknowledgements outnumber the other messages by more than this factor,
 * nodes are probably acknowledging acknowledgements.
 */
const MAX_ACKS_PER_MESSAGE = 2;
/**
 * The weight of a failed request when ranking repeated messages. In a retry
 * loop, the failing request is more informative than the successful requests.
 */
const FAILURE_WEIGHT = 2;
/**
 * A node is busy if it sends or receives more than `messageCount` messages
 * within `periodMs`.
 */
const BUSY_THRESHOLD = { messageCount: 200, periodMs: 1000 };

/**
 * Identical messages with the same sender, receiver and resulting error code.
 */
type Copies = NonEmpty<TracedMessage>;

/** Explains a flood in a simulation. */
export function findSimulatedFlood(subject: Subject): Flood | undefined {
  return findFlood(subject, findSimulatedLoop);
}

/**
 * Explains a flood among real programs, which take time to forward a message.
 */
export function findProgramFlood(subject: Subject): Flood | undefined {
  return findFlood(subject, findForwardingLoop);
}

/**
 * Looks for a loop of errors first. If traffic is heavy, goes on to look for a
 * forwarding loop, and then for a storm.
 */
function findFlood(
  subject: Subject,
  searchForLoop: typeof findForwardingLoop,
): Flood | undefined {
  const { table } = subject;
  const errorLoop = explainErrorLoop(table);
  if (errorLoop) return errorLoop;
  if (countMessagesPerRequest(table) < STORM_PER_REQUEST) return undefined;

  const nonAcks = table.internal.filter((message) =>
    !table.isAcknowledgement(message)
  );
  const loop = searchForLoop(nonAcks, table);
  if (loop) return loop;
  const ackCount = table.internal.length - nonAcks.length;
  const areAcksSuspect = ackCount > MAX_ACKS_PER_MESSAGE * nonAcks.length;
  return findStorm(areAcksSuspect ? table.internal : nonAcks, subject);
}

/**
 * Returns the number of internal messages per client request, or the total
 * number of internal messages if no client has sent a request yet.
 */
function countMessagesPerRequest(
  { messagesPerRequest, internal }: MessageTable,
): number {
  const hasRequests = messagesPerRequest > 0;
  return hasRequests ? Math.round(messagesPerRequest) : internal.length;
}

/** Finds two nodes that answer each other's errors with errors. */
function explainErrorLoop(table: MessageTable): ForwardingLoop | undefined {
  if (!table.internal.some(isError)) return undefined;
  // Leave out ordinary requests that failed, and the errors that answer them.
  // They are not part of a loop.
  const suspects = table.internal.filter((message) => {
    const exchangeStart = table.requestAnsweredBy(message) ?? message;
    return isError(exchangeStart) || !table.errorOf(exchangeStart);
  });
  const errors = findErrorLoop(suspects, isError);
  if (errors === undefined) return undefined;
  return {
    kind: "circle",
    node: errors[0].src,
    atMs: errors[0].sentMs,
    messages: errors,
    remedy: { kind: "ignore-replies" },
  };
}

/**
 * Reports the most repeated message as a storm. Returns `undefined` if the
 * traffic is reasonable for the cluster's size, or can't explain a timeout.
 */
function findStorm(
  messages: readonly TracedMessage[],
  subject: Subject,
): Storm | undefined {
  const { table } = subject;
  const groups = rankCopies(messages, table);
  if (!isNonEmpty(groups)) return undefined;
  const perRequest = countMessagesPerRequest(table);
  const isRepetitive = messages.length > MAX_MEAN_COPIES * groups.length;
  if (!isRepetitive && !isExcessive(perRequest, subject)) return undefined;

  const [copies] = groups;
  const [first, second] = copies;
  // Clients send few requests while they wait for a reply, so even slow gossip
  // then yields many messages per request. Blame the traffic for a missing
  // reply only if the repeated message fails or its sender is busy.
  const mayDelayReplies = table.errorOf(first) !== undefined ||
    isBusy(first.src, table);
  if (findUnansweredRequest(subject) && !mayDelayReplies) return undefined;
  const hasRequests = table.messagesPerRequest > 0;
  // Without client requests there is no ratio, so only repeats show a storm.
  if (!hasRequests && copies.length === 1) return undefined;

  const secondReply = second ? table.firstReplyTo(second) : undefined;
  const following = [table.firstReplyTo(first), second, secondReply];
  return {
    kind: "storm",
    node: first.src,
    atMs: first.sentMs,
    messages: [first, ...following.filter((message) => message !== undefined)],
    count: copies.length,
    perRequest: hasRequests ? perRequest : undefined,
    remedy: remedyForRepeats(copies, table),
  };
}

/**
 * Whether the number of messages per request is too high for the cluster's
 * size, or may have kept the nodes from answering the reads at the end.
 */
function isExcessive(
  perRequest: number,
  { problem, history }: Subject,
): boolean {
  if (problem.kind === "no-final-read") return true;
  const nodeCount = new Set(history.map(({ node }) => node)).size;
  return perRequest > MAX_MESSAGES_PER_NODE_PAIR * nodeCount ** 2;
}

/**
 * Groups identical messages, and sorts the groups by descending size. Failed
 * requests get extra weight.
 */
function rankCopies(
  messages: readonly TracedMessage[],
  table: MessageTable,
): Copies[] {
  const groups = groupBy(messages, (message) => {
    const code = table.errorOf(message)?.["code"];
    return [linkOf(message), table.contentOf(message), code].join();
  });
  const weigh = (copies: Copies) =>
    table.errorOf(copies[0]) ? FAILURE_WEIGHT * copies.length : copies.length;
  return [...groups.values()].sort((a, b) => weigh(b) - weigh(a));
}

function isBusy(node: string, table: MessageTable): boolean {
  const traffic = table.internal.filter(({ src, dest }) =>
    src === node || dest === node
  );
  // Slide a window of `messageCount + 1` messages over the traffic, which is in
  // send order, and look for one that fits into the period.
  return traffic.some((earlier, i) => {
    const later = traffic[i + BUSY_THRESHOLD.messageCount];
    return later !== undefined &&
      later.sentMs - earlier.sentMs <= BUSY_THRESHOLD.periodMs;
  });
}
