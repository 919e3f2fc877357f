/**
 * Explains a flood: a run with far too many messages. In a circle, nodes pass a
 * message around without end. In a storm, a node keeps repeating a message.
 */
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { isReply } from "../messages/linker.ts";
import {
  isClient,
  isError,
  isInternal,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { findCircle } from "./circle.ts";
import { findErrorLoop } from "./error_loop.ts";
import type { Circle, Flood, Storm } from "./flood.ts";
import { findUnansweredRequest } from "./missing_reply.ts";
import { remedyForRepeats } from "./repeats.ts";

/** With fewer messages per client request than this, a run has no storm. */
export const STORM_PER_REQUEST = 100;
/** A request may reasonably cause this many messages for each pair of nodes. */
const MAX_PER_PAIR = 10;
/** The average message may reasonably be sent this many times. */
const MAX_MEAN_COPIES = 5;
/**
 * With more replies than this per other message, the replies answer each other.
 */
const MAX_REPLIES_PER_MESSAGE = 2;
/**
 * In a loop of retries, the request that fails says more than those that
 * succeed.
 */
const FAILURE_WEIGHT = 2;
/**
 * A node is busy if it sends and receives more messages than this in such a
 * period.
 */
const BUSY = { messages: 200, periodMs: 1000 };
/** The number of a simulation's messages that are searched for a circle. */
const MAX_SEARCHED = 20_000;
/**
 * In a simulation's circle, a node sends the same message at least this often.
 */
const MIN_ROUNDS = 4;

/** Equal messages with the same sender, receiver and error code. */
type Copies = NonEmpty<TracedMessage>;

/** Explains a flood in a simulation. */
export function findSimulatedFlood(subject: Subject): Flood | undefined {
  return findFlood(subject, findSimulatedCircle);
}

/**
 * Explains a flood among real programs, which take time to forward a message.
 */
export function findProgramFlood(subject: Subject): Flood | undefined {
  return findFlood(subject, findCircle);
}

function findFlood(
  subject: Subject,
  searchForCircle: typeof findCircle,
): Flood | undefined {
  const { table } = subject;
  const errorCircle = findErrorCircle(table);
  if (errorCircle) return errorCircle;
  if (countPerRequest(table) < STORM_PER_REQUEST) return undefined;

  const calls = table.internal.filter((sent) => !table.acknowledges(sent));
  const circle = searchForCircle(calls, table);
  if (circle) return circle;
  const replyCount = table.internal.length - calls.length;
  const areRepliesSuspect = replyCount > MAX_REPLIES_PER_MESSAGE * calls.length;
  return findStorm(areRepliesSuspect ? table.internal : calls, subject);
}

/**
 * Returns the messages per request, or their total if the flood preceded all
 * requests.
 */
function countPerRequest({ perRequest, internal }: MessageTable): number {
  return perRequest > 0 ? Math.round(perRequest) : internal.length;
}

/** Finds two nodes that answer each other's errors with errors. */
function findErrorCircle(table: MessageTable): Circle | undefined {
  if (!table.internal.some(isError)) return undefined;
  // An error that answers an ordinary request would be poor evidence.
  const suspects = table.internal.filter((message) => {
    const request = table.at(message.request) ?? message;
    return isError(request) || !table.errorOf(request);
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
 * Returns the most repeated message, unless the size of the cluster explains
 * the traffic.
 */
function findStorm(
  messages: readonly TracedMessage[],
  subject: Subject,
): Storm | undefined {
  const { problem, history, table } = subject;
  const groups = rankCopies(messages, table);
  const perRequest = countPerRequest(table);
  const nodeCount = new Set(history.map(({ node }) => node)).size;
  const isExcessive = messages.length > MAX_MEAN_COPIES * groups.length ||
    perRequest > MAX_PER_PAIR * nodeCount ** 2 ||
    problem.kind === "no-final-read";
  if (!isExcessive || !isNonEmpty(groups)) return undefined;

  const [copies] = groups;
  const [first, second] = copies;
  // While clients wait in vain, even slow gossip adds up to many messages per
  // request.
  const mayDelayReplies = table.errorOf(first) !== undefined ||
    isBusy(first.src, table);
  if (findUnansweredRequest(subject) && !mayDelayReplies) return undefined;
  const hasRequests = table.perRequest > 0;
  if (!hasRequests && copies.length === 1) return undefined;

  const following = [table.at(first.reply), second, table.at(second?.reply)];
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
 * Groups the copies of each message, and returns the most telling group first.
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
  return traffic.some(({ sentMs }, i) => {
    const later = traffic[i + BUSY.messages];
    return later !== undefined && later.sentMs - sentMs <= BUSY.periodMs;
  });
}

function findSimulatedCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): Circle | undefined {
  const contentOf = (message: TracedMessage) => table.contentOf(message);
  for (const message of messages.slice(0, MAX_SEARCHED)) {
    const circle = circleEndingIn(message, table, contentOf);
    if (circle) return circle;
  }
  return undefined;
}

/**
 * Returns the circle that a message closes in a simulation. Periodic gossip
 * repeats messages, too, so a circle must start at a client's request, and each
 * node must forward the message at the instant of its arrival.
 *
 * @param contentOf Returns the same text for all copies of a message.
 */
export function circleEndingIn(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): Circle | undefined {
  if (!isInternal(last) || isReply(last)) return undefined;
  const earlier = traceBackToClient(last, table, contentOf);
  if (earlier === undefined) return undefined;
  const startsRound = ({ src }: TracedMessage) => src === last.src;
  const timesSent = earlier.filter(startsRound).length + 1;
  const lastRound = earlier.slice(earlier.findLastIndex(startsRound));
  if (timesSent < MIN_ROUNDS || !isNonEmpty(lastRound)) return undefined;
  return {
    kind: "circle",
    node: last.src,
    atMs: last.sentMs,
    messages: lastRound,
    remedy: { kind: "forward-once" },
  };
}

/**
 * Returns the earlier copies of a message, if nodes have forwarded it without a
 * pause ever since a client's request.
 */
function traceBackToClient(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): TracedMessage[] | undefined {
  const earlier: TracedMessage[] = [];
  let copy = last;
  while (true) {
    const input = table.at(copy.after);
    if (!input || input.arrivedMs < copy.sentMs) return undefined;
    if (isClient(input.src)) return earlier;
    if (contentOf(input) !== contentOf(last)) return undefined;
    earlier.unshift(input);
    copy = input;
  }
}
