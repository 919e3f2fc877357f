/**
 * Notices a flood of messages that would hold up virtual time for minutes. A
 * flood is either an endless exchange of errors, or too many messages with
 * signs of a loop. A link is a pair of sender and receiver, and internal
 * messages are those between nodes or with services.
 */
import { findErrorLoop } from "../../testing/causes/detectors/error_loop.ts";
import { findForwardingLoop } from "../../testing/causes/detectors/forwarding_loop.ts";
import { STORM_PER_REQUEST } from "../../testing/causes/detectors/storm.ts";
import { isReplyLike } from "../../testing/causes/messages/linker.ts";
import {
  isBetweenNodes,
  isClient,
  isInternal,
  linkOf,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import { toExactContentKey } from "../../testing/causes/messages/relevance.ts";
import { MessageTable } from "../../testing/causes/messages/table.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import type { SentMessage } from "./network.ts";
import type { TestResult } from "./result.ts";
import { bodyOf, toTraceEvents } from "./trace.ts";

/** The number of messages between two checks. */
const INTERVAL = 8192;
/**
 * Before the first full check, error loops are looked for at this interval.
 * With a high latency, such a loop would take long to reach `INTERVAL`
 * messages.
 */
const ERROR_INTERVAL = 64;
/**
 * A check reads only this many of the last messages, so that it stays short.
 */
const WINDOW = 2 * INTERVAL;
/**
 * Once a run has this many messages, this becomes the interval, because most
 * floods begin early in a run.
 */
const LATE_INTERVAL = 8 * INTERVAL;
/**
 * A test with fewer messages in a virtual second ends soon enough by itself.
 */
const MIN_PER_SECOND = 5000;
/**
 * At this rate, time nearly stands still, so weaker evidence than a forwarding
 * loop suffices.
 */
const STANDSTILL_PER_SECOND = 100_000;
/**
 * A message repeats faster than any periodic timer if one link has at least
 * `least` copies of it, and at least one copy per `everyMs`.
 */
const REPEATS = { least: 10, everyMs: 0.9 };
/**
 * In a flood, this share of the suspects repeats that fast. Acknowledgements
 * always look alike, so they are usually no suspects.
 */
const REPEATED_SHARE = 0.75;
/** A smaller share of the internal messages can't be the cause of a flood. */
const MIN_SUSPECT_SHARE = 0.25;
/**
 * Messages explode if there are at least `least` of them and `perRequest` for
 * each request, and their later half took at most `share` of the time.
 */
const EXPLOSION = { least: 100_000, perRequest: 1000, share: 1 / 8 };
/**
 * An explosion also needs this many messages per request and link. That is
 * twice the traffic of a correct mesh, which sends each value and its reply
 * over each link.
 */
const EXPLOSION_PER_LINK = 4;
/**
 * A correct node may send data as a burst of numbered parts, which ends within
 * this many messages.
 */
const MAX_BURST = 60_000;

/** The kind of a flood: a loop of errors, or too many messages. */
export type Flood = "errors" | "too-many";

/**
 * Returns the way in which the nodes flood each other, if they do. Call it
 * after each message.
 */
export function findFlood(
  messages: readonly SentMessage[],
  requests: number,
): Flood | undefined {
  const { length } = messages;
  const interval = length < LATE_INTERVAL ? INTERVAL : LATE_INTERVAL;
  const isDue = length % interval === 0;
  const isErrorCheckDue = isDue ||
    (length < INTERVAL && length % ERROR_INTERVAL === 0);
  if (isErrorCheckDue && hasErrorLoop(messages)) return "errors";
  return isDue && areTooMany(messages, requests) ? "too-many" : undefined;
}

/**
 * Whether the messages of a run in real time would have held up virtual time.
 */
export function isHeavy(
  { messagesBetweenNodes, elapsedMs }: TestResult,
): boolean {
  return 1000 * messagesBetweenNodes / elapsedMs >= MIN_PER_SECOND;
}

/**
 * Notices the start of a flood that an earlier run has already shown. This only
 * counts messages, because in real time, backlogs hide a flood's pattern.
 */
export function findKnownFlood(
  { length }: readonly SentMessage[],
  requests: number,
): Flood | undefined {
  return length >= Math.max(INTERVAL, STORM_PER_REQUEST * requests)
    ? "too-many"
    : undefined;
}

function hasErrorLoop(messages: readonly SentMessage[]): boolean {
  const isError = (message: SentMessage) => bodyOf(message).type === "error";
  const recent = messages.slice(-ERROR_INTERVAL).filter(isBetweenNodes);
  return recent.some(isError) &&
    findErrorLoop(messages.filter(isBetweenNodes), isError) !== undefined;
}

/**
 * Whether the messages are a flood. Their number alone proves nothing: they
 * must also go round in circles. If time nearly stands still, it is enough that
 * they repeat faster than any timer, or multiply.
 */
function areTooMany(
  messages: readonly SentMessage[],
  requests: number,
): boolean {
  if (messages.length < STORM_PER_REQUEST * requests) return false;
  const perSecond = rateOf(messages.slice(-INTERVAL / 2));
  if (perSecond < MIN_PER_SECOND) return false;
  const table = createRecentTable(messages);
  const nonAcknowledgements = table.internal
    .filter((message) => !table.isAcknowledgement(message));
  if (perSecond >= STANDSTILL_PER_SECOND) {
    if (repeatsFast(messages, nonAcknowledgements, table)) return true;
    if (explodes(messages, requests)) return true;
  }
  return findForwardingLoop(nonAcknowledgements, table) !== undefined;
}

/** Returns a table of the last `WINDOW` messages, and of the clients' earlier requests. */
function createRecentTable(messages: readonly SentMessage[]): MessageTable {
  const earlier = messages.slice(0, -WINDOW).filter(({ src }) => isClient(src));
  const events = toTraceEvents(earlier.concat(messages.slice(-WINDOW)), []);
  return new MessageTable(events, { completeFromMessage: earlier.length });
}

/** Returns the number of internal messages per second. */
function rateOf(messages: readonly SentMessage[]): number {
  // The extra µs avoids a division by zero while time stands still.
  const periodUs = durationUs(messages) + 1;
  return messages.filter(isInternal).length / periodUs * 1e6;
}

/** Returns the time between the first and the last of some messages. */
function durationUs(messages: readonly SentMessage[]): number {
  if (!isNonEmpty(messages)) return 0;
  return lastItem(messages).sentUs - messages[0].sentUs;
}

/**
 * Whether most messages are copies that repeat faster than any timer.
 *
 * @param nonAcknowledgements The table's internal messages, without
 * acknowledgements.
 */
function repeatsFast(
  all: readonly SentMessage[],
  nonAcknowledgements: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const { internal } = table;
  const recentReplies = internal.length - nonAcknowledgements.length;
  // If the replies answer each other, both lately and in the whole run, they are
  // suspects too.
  const doRepliesLoop = isOverTwoThirds(recentReplies, internal.length) &&
    isOverTwoThirds(all.filter(isReply).length, all.length);
  const suspects = doRepliesLoop ? internal : nonAcknowledgements;
  if (!isNonEmpty(suspects)) return false;
  if (suspects.length < MIN_SUSPECT_SHARE * internal.length) return false;
  const ms = lastItem(suspects).sentMs - suspects[0].sentMs;
  const minCopies = Math.max(REPEATS.least, ms / REPEATS.everyMs);
  const repeated = groupCopies(suspects, all, table)
    .filter((copies) => copies.length >= minCopies).flat();
  return repeated.length >= REPEATED_SHARE * suspects.length;
}

/**
 * Replies to requests make up at most half of all messages. A share above two
 * thirds means that replies get replies.
 */
function isOverTwoThirds(replies: number, total: number): boolean {
  return 3 * replies > 2 * total;
}

function isReply(message: SentMessage): boolean {
  return isReplyLike({ body: bodyOf(message) });
}

/** Groups the suspects that have the same link and the same content. */
function groupCopies(
  suspects: readonly TracedMessage[],
  all: readonly SentMessage[],
  table: MessageTable,
): TracedMessage[][] {
  const isBurst = all.length < MAX_BURST ||
    rateOf(all.slice(-MAX_BURST)) < STANDSTILL_PER_SECOND;
  const typesWithValues = new Set(
    table.values.valueFields.map(({ field }) => field.type),
  );
  // In a burst, a counter may number the parts of some data, so only exact
  // copies count. This doesn't apply to types that carry a set's values.
  const contentOf = (message: TracedMessage) =>
    isBurst && !typesWithValues.has(typeLabelOf(message.body))
      ? toExactContentKey(message)
      : table.contentOf(message);
  const keyOf = (message: TracedMessage) =>
    linkOf(message) + contentOf(message);
  return [...groupBy(suspects, keyOf).values()];
}

/** Whether the messages multiply: see {@linkcode EXPLOSION}. */
function explodes(messages: readonly SentMessage[], requests: number): boolean {
  const { length } = messages;
  const links = new Set(messages.map(linkOf));
  const perRequest = Math.max(
    EXPLOSION.perRequest,
    EXPLOSION_PER_LINK * links.size,
  );
  const minMessages = Math.max(EXPLOSION.least, perRequest * requests);
  if (length < minMessages) return false;
  const laterHalf = messages.slice(Math.floor(length / 2));
  return durationUs(laterHalf) <= EXPLOSION.share * durationUs(messages);
}

/** Returns the reason why a flood has ended a test after `ms`. */
export function describeFlood(
  messages: number,
  ms: number,
  flood: Flood = "too-many",
): string {
  const seconds = (ms / 1000).toFixed(ms < 100 ? 3 : 2);
  const problem = flood === "errors"
    ? "in a flood of errors that would never end"
    : "too many to simulate";
  return `the nodes sent ${messages} messages in ${seconds} s, ${problem}`;
}
