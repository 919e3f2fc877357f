/**
 * Suggests a fix when a value that was added to a set was lost in transit or
 * propagated too slowly.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  byArrival,
  isBetweenNodes,
  isClient,
  isError,
  linkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy } from "./cause.ts";
import { isSentRightAfter, measureGaps } from "./intervals.ts";

/**
 * A node that hasn't retried for this long is assumed to have given up, unless
 * it is backing off.
 */
export const MAX_RETRY_WAIT_MS = 5000;
/** With backoff, the wait between retries grows by at most this factor. */
const MAX_BACKOFF_FACTOR = 3;
/** The time within which a typical node sends its first retry. */
const FIRST_RETRY_MS = 2000;
/** Holding a value for this long before forwarding it counts as a delay. */
const MIN_DELAY_MS = 1000;

/** The failed attempts to deliver a value to one node. */
export interface Loss {
  /** The lost messages, from any senders. */
  lost: NonEmpty<TracedMessage>;
  /**
   * The first attempt that wasn't lost, if any. It came too late for the read.
   */
  retry: TracedMessage | undefined;
  /** The time of the read that lacks the value. */
  readMs: number;
}

/** The lost messages of one sender that retried, in send order. */
type SeveralTries = [TracedMessage, TracedMessage, ...TracedMessage[]];

function areSeveral(tries: TracedMessage[]): tries is SeveralTries {
  return tries.length > 1;
}

/**
 * Returns a remedy if the trace shows what is wrong with the senders'
 * retries.
 */
export function remedyForLoss(
  { lost, retry, readMs }: Loss,
  table: MessageTable,
): Remedy | undefined {
  const lastLostMessage = lastItem(lost);
  // A crash or a pause may have kept the node from retrying.
  if (table.hadFault(lastLostMessage.src, lastLostMessage.sentMs)) {
    return undefined;
  }
  if (retry) {
    // A first attempt by another node says nothing about how that node retries.
    const hasTriedBefore = lost.some(({ src }) => src === retry.src);
    return hasTriedBefore ? remedyForLateRetry(retry, table) : undefined;
  }
  const tries = lost.filter(({ src }) => src === lastLostMessage.src);
  if (areSeveral(tries)) {
    return remedyForGivingUp(tries, readMs, table);
  }
  const neverRetries = hadChanceToRetry(lastLostMessage, readMs, table) &&
    !repeatsAnyValue(table);
  return neverRetries ? { kind: "repeat" } : undefined;
}

/**
 * Recognizes a node that was idle, and retried only when a client's request
 * came.
 */
function remedyForLateRetry(
  retry: TracedMessage,
  table: MessageTable,
): Remedy | undefined {
  const node = retry.src;
  const request = table.messages.find((input) =>
    isClient(input.src) && isSentRightAfter(retry, input)
  );
  if (request === undefined) return undefined;
  const lastOutput = table.messages.findLast(({ src, sentMs }) =>
    src === node && sentMs < request.arrivedMs
  );
  if (lastOutput === undefined) return undefined;
  const idleMs = request.arrivedMs - lastOutput.sentMs;
  if (idleMs < MAX_RETRY_WAIT_MS) return undefined;
  return { kind: "repeat-on-timer", node, ms: idleMs };
}

/** Recognizes a node that tried several times, and then stopped. */
function remedyForGivingUp(
  tries: SeveralTries,
  readMs: number,
  table: MessageTable,
): Remedy | undefined {
  const lastTry = lastItem(tries);
  // A node that backs off may still be waiting to retry. It has given up only
  // if its silence until the read is longer than backoff can explain.
  const longestGapMs = measureGaps(tries).reduce((a, b) => Math.max(a, b));
  const maxPlausibleWaitMs = Math.max(
    MAX_RETRY_WAIT_MS,
    MAX_BACKOFF_FACTOR * longestGapMs,
  );
  if (readMs - lastTry.sentMs < maxPlausibleWaitMs) return undefined;
  const triesOfLastType = tries.filter(({ body }) =>
    body.type === lastTry.body.type
  );
  return {
    kind: "keep-repeating",
    node: lastTry.src,
    tries: triesOfLastType.length,
    followsOtherReply: isFollowedByOtherReply(lastTry, longestGapMs, table),
  };
}

/**
 * Whether the sender of `lost`, or of another lost message of the same type,
 * had a fair chance to retry. A sender is excused if the read came too soon, if
 * it crashed or was paused, or if it may have mistaken another reply for the
 * acknowledgement.
 */
function hadChanceToRetry(
  lost: TracedMessage,
  readMs: number,
  table: MessageTable,
): boolean {
  return [lost, ...findSimilarLosses(lost, table)].some((message) =>
    readMs - message.sentMs >= MAX_RETRY_WAIT_MS &&
    !table.hadFault(message.src, message.sentMs) &&
    !isFollowedByOtherReply(message, FIRST_RETRY_MS, table)
  );
}

/**
 * Returns the first lost message of the same type for each sender and receiver.
 * Returns an empty array if the nodes also send other types of requests.
 */
function findSimilarLosses(
  { body: { type } }: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  // If there are requests of another type, those may be faulty retries that
  // lack the value. Other losses then don't prove that the nodes never retry.
  const hasOtherRequests = table.internal.some((message) =>
    table.isRequest(message) && message.body.type !== type
  );
  if (hasOtherRequests) return [];
  const losses = table.internal.filter(({ lost, body }) =>
    lost !== undefined && body.type === type
  );
  return [...groupBy(losses, linkOf).values()].map(([first]) => first);
}

/**
 * Whether the sender of a lost message received an acknowledgement for some
 * other message from the same peer within `withinMs`.
 */
function isFollowedByOtherReply(
  lost: TracedMessage,
  withinMs: number,
  table: MessageTable,
): boolean {
  const untilMs = lost.sentMs + withinMs;
  return table.messages
    .filter(({ src, dest }) => src === lost.dest && dest === lost.src)
    .filter(({ arrivedMs }) => lost.sentMs <= arrivedMs && arrivedMs <= untilMs)
    .some((message) => table.isAcknowledgement(message) && !isError(message));
}

/** Whether any node sent any value to the same peer in two messages. */
function repeatsAnyValue(table: MessageTable): boolean {
  const firstCarriers = new Map<string, TracedMessage>();
  const cells = table.values.valueFields.flatMap((field) => field.cells);
  for (const { message, parts: ranks } of cells) {
    if (!isBetweenNodes(message) || table.isAcknowledgement(message)) continue;
    for (const rank of ranks) {
      const key = `${linkOf(message)} ${rank}`;
      const first = getOrInsert(firstCarriers, key, () => message);
      if (first !== message) return true;
    }
  }
  return false;
}

/**
 * Suggests sending sooner if a node held a value for a long time before
 * forwarding it. The delay must be at least as long as the network latency of
 * the forwarded message.
 *
 * @param carriers The messages that contain the value, starting with the
 * client's request.
 */
export function remedyForDelay(
  carriers: readonly TracedMessage[],
  table: MessageTable,
): Remedy | undefined {
  const bySender = groupBy(carriers.filter(isBetweenNodes), ({ src }) => src);
  for (const [node, [firstSent]] of bySender) {
    // Skip replies, because a node that is polled doesn't choose when to send.
    if (firstSent.request !== undefined) continue;
    const incoming = carriers.filter(({ dest }) => dest === node);
    const [firstReceived] = incoming.sort(byArrival);
    if (firstReceived === undefined) continue;
    const receivedMs = firstReceived.arrivedMs;
    // A crash or a pause may explain the delay.
    if (table.hadFault(node, receivedMs)) continue;
    const heldMs = firstSent.sentMs - receivedMs;
    const inFlightMs = firstSent.arrivedMs - firstSent.sentMs;
    if (heldMs >= MIN_DELAY_MS && heldMs >= inFlightMs) {
      return { kind: "send-sooner", node, ms: heldMs };
    }
  }
  return undefined;
}
