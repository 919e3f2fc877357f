/** Notices a flood of messages that would hold up virtual time for minutes. */
import { findErrorLoop } from "../../testing/explain/detectors/error_loop.ts";
import { findForwardingLoop } from "../../testing/explain/detectors/forwarding_loop.ts";
import { STORM_PER_REQUEST } from "../../testing/explain/detectors/storm.ts";
import { isReplyLike } from "../../testing/explain/messages/linker.ts";
import {
  isBetweenNodes,
  isClient,
  isInternal,
  linkOf,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/explain/messages/message.ts";
import { toExactContentKey } from "../../testing/explain/messages/relevance.ts";
import { MessageTable } from "../../testing/explain/messages/table.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, lastItem } from "../../util/non_empty.ts";
import type { SentMessage } from "./network.ts";
import type { TestResult } from "./result.ts";
import { bodyOf, toTraceEvents } from "./trace.ts";

/** The number of messages between two checks. */
const INTERVAL = 8192;
/** Until the first check, errors are counted at this interval. With a high latency, their loop is slow. */
const ERROR_INTERVAL = 64;
/** A check reads only this many of the last messages, so that it stays short. */
const WINDOW = 2 * INTERVAL;
/** After this many checks, the interval grows by this factor. Most floods start with the first value. */
const THINNING = 8;
/** A test with fewer messages in a virtual second ends soon enough by itself. */
const MIN_PER_SECOND = 5000;
/** At this rate, time nearly stands still, so weaker evidence than a forwarding loop suffices. */
const STANDSTILL_PER_SECOND = 100_000;
/** A message repeats faster than any ticker if one link has at least `least` copies, and one per `everyMs`. */
const REPEATS = { least: 10, everyMs: 0.9 };
/** In a flood, this share of the messages repeats that fast. Acknowledgements always look alike, so they don't count. */
const REPEATED_SHARE = 0.75;
/**
 * Messages explode if there are at least `least` of them and `perRequest` for each
 * request, and their later half took at most `share` of the time.
 */
const EXPLOSION = { least: 100_000, perRequest: 1000, share: 1 / 8 };
/** A mesh that ends by itself sends a value and its reply over each link. An explosion sends twice as much. */
const EXPLOSION_PER_LINK = 4;
/** A numbered burst of a correct node ends within this many messages. */
const MAX_BURST = 60_000;

export type Flood = "errors" | "too-many";

/** Returns the way in which the nodes flood each other, if they do. Call it after each message. */
export function findFlood(
  messages: readonly SentMessage[],
  requests: number,
): Flood | undefined {
  const { length } = messages;
  const interval = length < THINNING * INTERVAL
    ? INTERVAL
    : THINNING * INTERVAL;
  const isDue = length % interval === 0;
  const countsErrors = isDue ||
    (length < INTERVAL && length % ERROR_INTERVAL === 0);
  if (countsErrors && hasErrorLoop(messages)) return "errors";
  return isDue && areTooMany(messages, requests) ? "too-many" : undefined;
}

/** Whether the messages of a run in real time would have held up virtual time. */
export function isHeavy(
  { messagesBetweenNodes, elapsedMs }: TestResult,
): boolean {
  return 1000 * messagesBetweenNodes / elapsedMs >= MIN_PER_SECOND;
}

/** Notices the start of a flood that an earlier run has shown. In real time, backlogs hide its pattern. */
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
 * Many messages alone prove nothing, so they must go round in circles, repeat
 * faster than any ticker, or multiply.
 */
function areTooMany(
  messages: readonly SentMessage[],
  requests: number,
): boolean {
  if (messages.length < STORM_PER_REQUEST * requests) return false;
  const perSecond = rateOf(messages.slice(-INTERVAL / 2));
  if (perSecond < MIN_PER_SECOND) return false;
  const earlier = messages.slice(0, -WINDOW).filter(({ src }) => isClient(src));
  const events = toTraceEvents(earlier.concat(messages.slice(-WINDOW)), []);
  const table = new MessageTable(events, {
    completeFromMessage: earlier.length,
  });
  const asked = table.internal
    .filter((message) => !table.isAcknowledgement(message));
  const standsStill = perSecond >= STANDSTILL_PER_SECOND &&
    (repeatsFast(messages, asked, table) || explodes(messages, requests));
  return standsStill || findForwardingLoop(asked, table) !== undefined;
}

/** Returns the number of internal messages per second. */
function rateOf(messages: readonly SentMessage[]): number {
  return messages.filter(isInternal).length / (durationUs(messages) + 1) * 1e6;
}

/** Returns the time between the first and the last of some messages. */
function durationUs(messages: readonly SentMessage[]): number {
  if (!isNonEmpty(messages)) return 0;
  return lastItem(messages).sentUs - messages[0].sentUs;
}

/**
 * Whether most messages are copies that repeat faster than any ticker.
 *
 * @param asked The table's internal messages, without acknowledgements.
 */
function repeatsFast(
  all: readonly SentMessage[],
  asked: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const { internal } = table;
  // If over two thirds of the messages are replies, the replies answer each other.
  const countsReplies = 3 * asked.length < internal.length &&
    3 * all.filter(isReply).length > 2 * all.length;
  const suspects = countsReplies ? internal : asked;
  // Less than a quarter of the messages can't be the cause of the flood.
  if (!isNonEmpty(suspects) || 4 * suspects.length < internal.length) {
    return false;
  }
  const ms = lastItem(suspects).sentMs - suspects[0].sentMs;
  const minCopies = Math.max(REPEATS.least, ms / REPEATS.everyMs);
  const repeated = groupCopies(suspects, all, table)
    .filter((copies) => copies.length >= minCopies).flat();
  return repeated.length >= REPEATED_SHARE * suspects.length;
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
  // In a burst without a set's values, a counter may number the parts of some data.
  const contentOf = (message: TracedMessage) =>
    isBurst && !typesWithValues.has(typeLabelOf(message.body))
      ? toExactContentKey(message)
      : table.contentOf(message);
  const keyOf = (message: TracedMessage) =>
    linkOf(message) + contentOf(message);
  return [...groupBy(suspects, keyOf).values()];
}

function explodes(messages: readonly SentMessage[], requests: number): boolean {
  const { length } = messages;
  const links = new Set(messages.map(linkOf));
  const perRequest = Math.max(
    EXPLOSION.perRequest,
    EXPLOSION_PER_LINK * links.size,
  );
  if (length < Math.max(EXPLOSION.least, perRequest * requests)) return false;
  const laterHalf = messages.slice(Math.floor(length / 2));
  return durationUs(laterHalf) <= EXPLOSION.share * durationUs(messages);
}

/** Returns the reason why a flood has ended a test after `ms`. */
export function tooManyText(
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
