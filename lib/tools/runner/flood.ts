/** Notices a flood of messages that would hold up virtual time for minutes. */
import { findForwardingLoop } from "../../testing/explain/detectors/forwarding_loop.ts";
import { findErrorLoop } from "../../testing/explain/detectors/error_loop.ts";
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
import type { SentMessage } from "./network.ts";
import type { TestResult } from "./result.ts";
import { bodyOf, eventsOf } from "./trace.ts";

/** The number of messages between two checks. */
const INTERVAL = 8192;
/** Until the first check, errors are counted at this interval. With a high latency, their loop is slow. */
const ERROR_INTERVAL = 64;
/** A check reads only this many of the last messages, so that it stays short. */
const WINDOW = 2 * INTERVAL;
/** After this many checks, only one of this many is made. Most floods start with the first value. */
const THINNING = 8;
/** A test with fewer messages in a virtual second ends soon enough by itself. */
const MIN_PER_SECOND = 5000;
/** With this many, time nearly stands still. Then it is enough that the nodes repeat messages faster than any ticker. */
const STANDSTILL_PER_SECOND = 100_000;
/** Such a message is sent on one link at least this often, and at least once in this many ms. */
const REPEATS = { least: 10, everyMs: 0.9 };
/** They must be this share of the messages. Acknowledgements look alike, too, so they don't count. */
const REPEATED_SHARE = 0.75;
/** Or their number explodes: among at least so many, and so many per request, the later half took this share of the time. */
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
  const check = messages.length / INTERVAL;
  const isDue = Number.isInteger(check < THINNING ? check : check / THINNING);
  const countsErrors = isDue ||
    check < 1 && messages.length % ERROR_INTERVAL === 0;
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
  const isError = (one: SentMessage) => bodyOf(one).type === "error";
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
  const events = eventsOf(earlier.concat(messages.slice(-WINDOW)), []);
  const table = new MessageTable(events, {
    completeFromMessage: earlier.length,
  });
  const asked = table.internal.filter((one) => !table.isAcknowledgement(one));
  const standsStill = perSecond >= STANDSTILL_PER_SECOND &&
    (repeatsFast(messages, asked, table) || explodes(messages, requests));
  return standsStill || findForwardingLoop(asked, table) !== undefined;
}

/** Returns the number of internal messages per second. */
function rateOf(messages: readonly SentMessage[]): number {
  const us = messages.at(-1)!.sentUs - messages[0]!.sentUs;
  return messages.filter(isInternal).length / (us + 1) * 1e6;
}

/** @param asked The table's internal messages, without acknowledgements. */
function repeatsFast(
  all: readonly SentMessage[],
  asked: readonly TracedMessage[],
  table: MessageTable,
): boolean {
  const answers = (one: SentMessage) => isReplyLike({ body: bodyOf(one) });
  // Far more replies than requests answer each other.
  const countsReplies = 3 * asked.length < table.internal.length &&
    3 * all.filter(answers).length > 2 * all.length;
  const messages = countsReplies ? table.internal : asked;
  if (4 * messages.length < table.internal.length) return false;
  const ms = messages.at(-1)!.sentMs - messages[0]!.sentMs;
  const least = Math.max(REPEATS.least, ms / REPEATS.everyMs);
  // In a burst without a set's values, a counter may number the parts of some data.
  const isBurst = all.length < MAX_BURST ||
    rateOf(all.slice(-MAX_BURST)) < STANDSTILL_PER_SECOND;
  const types = new Set(
    table.values.valueFields.map(({ field }) => field.type),
  );
  const copies = groupBy(
    messages,
    (one) =>
      linkOf(one) +
      (isBurst && !types.has(typeLabelOf(one.body))
        ? toExactContentKey(one)
        : table.contentOf(one)),
  );
  const repeated = [...copies.values()].filter(({ length }) => length >= least);
  return repeated.flat().length >= REPEATED_SHARE * messages.length;
}

function explodes(messages: readonly SentMessage[], requests: number): boolean {
  const { length } = messages;
  const usSince = (index: number) =>
    messages.at(-1)!.sentUs - messages[index]!.sentUs;
  const links = new Set(messages.map(linkOf));
  const perRequest = Math.max(
    EXPLOSION.perRequest,
    EXPLOSION_PER_LINK * links.size,
  );
  return length >= Math.max(EXPLOSION.least, perRequest * requests) &&
    usSince(length >> 1) <= EXPLOSION.share * usSince(0);
}

/** Returns the reason why a flood has ended a test after `ms`. */
export function tooManyText(
  messages: number,
  ms: number,
  flood: Flood = "too-many",
): string {
  return `the nodes sent ${messages} messages in ${
    (ms / 1000).toFixed(ms < 100 ? 3 : 2)
  } s, ${
    flood === "errors"
      ? "in a flood of errors that would never end"
      : "too many to simulate"
  }`;
}
