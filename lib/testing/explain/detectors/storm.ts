/**
 * Explains a flood: a run with far too many messages. In a circle, nodes pass a
 * message around without end. In a storm, a node keeps repeating a message.
 */
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { isError, linkOf, type TracedMessage } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MessageTable } from "../messages/table.ts";
import { findCircle } from "./circle.ts";
import { findErrorLoop } from "./error_loop.ts";
import type { Circle, Flood, Storm } from "./flood.ts";
import { findUnansweredRequest } from "./missing_reply.ts";
import { remedyForRepeats } from "./repeats.ts";
import { findSimulatedCircle } from "./simulated_circle.ts";

/** With fewer messages per client request than this, a run has no storm. */
export const STORM_PER_REQUEST = 100;
/** A request may reasonably cause this many messages for each pair of nodes. */
const MAX_PER_PAIR = 10;
/** The average message may reasonably be sent this many times. */
const MAX_MEAN_COPIES = 5;
/**
 * If replies outnumber the other messages by more than this factor, nodes are
 * probably replying to replies.
 */
const MAX_REPLIES_PER_MESSAGE = 2;
/**
 * When the most repeated message is chosen, a failed request counts this many
 * times. In a retry loop, it says more than the requests that succeed.
 */
const FAILURE_WEIGHT = 2;
/** A node is busy if its traffic exceeds `messages` within `periodMs`. */
const BUSY = { messages: 200, periodMs: 1000 };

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

  const calls = table.internal.filter((sent) => !table.isAcknowledgement(sent));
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
  // Leave out ordinary requests that failed, and the errors that answer them.
  // They are not part of a loop.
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
  const { table } = subject;
  const groups = rankCopies(messages, table);
  if (!isNonEmpty(groups)) return undefined;
  const perRequest = countPerRequest(table);
  const isRepetitive = messages.length > MAX_MEAN_COPIES * groups.length;
  if (!isRepetitive && !isExcessive(perRequest, subject)) return undefined;

  const [copies] = groups;
  const [first, second] = copies;
  // Clients send few requests while they wait for a reply, so even slow gossip
  // then yields many messages per request. Blame it for the missing reply only
  // if the repeated message fails, or its sender is busy.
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
 * Whether the number of messages per request is too high for the cluster's
 * size, or may have kept the nodes from answering the reads at the end.
 */
function isExcessive(
  perRequest: number,
  { problem, history }: Subject,
): boolean {
  if (problem.kind === "no-final-read") return true;
  const nodeCount = new Set(history.map(({ node }) => node)).size;
  return perRequest > MAX_PER_PAIR * nodeCount ** 2;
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
