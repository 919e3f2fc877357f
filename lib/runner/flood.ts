/** Notices a flood of messages that would hold up virtual time for minutes. */
import { findCircle } from "../diagnosis/detectors/circle.ts";
import { findErrorLoop } from "../diagnosis/detectors/error_loop.ts";
import { STORM_PER_REQUEST } from "../diagnosis/detectors/storm.ts";
import {
  isBetweenNodes,
  isInternal,
  MessageTable,
} from "../diagnosis/messages/table.ts";
import { groupBy } from "../util/group_by.ts";
import type { SentMessage } from "./network.ts";
import { eventsOf } from "./trace.ts";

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
const REPLY = /"in_reply_to":\d|"type":"\w+_ok"/;
const IDS = /"(id|msg_id|in_reply_to)":\d+/g;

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

function hasErrorLoop(messages: readonly SentMessage[]): boolean {
  const isError = ({ line }: SentMessage) => line.includes('"type":"error"');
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
  const recent = messages.slice(-INTERVAL / 2);
  const between = recent.filter(isInternal);
  const us = recent.at(-1)!.sentUs - recent[0]!.sentUs;
  const perSecond = between.length / (us + 1) * 1e6;
  if (perSecond < MIN_PER_SECOND) return false;
  const window = messages.slice(-WINDOW);
  const standsStill = perSecond >= STANDSTILL_PER_SECOND &&
    (repeatsFast(messages.filter(isInternal)) || explodes(messages, requests));
  if (standsStill) return true;
  const table = new MessageTable(eventsOf(window, []));
  const asked = table.messages.filter((one) =>
    isInternal(one) && one.body.in_reply_to == null
  );
  return findCircle(asked, table) !== undefined;
}

function repeatsFast(all: readonly SentMessage[]): boolean {
  const isAsking = ({ line }: SentMessage) => !REPLY.test(line);
  // Far more replies than requests answer each other.
  const countsReplies = 3 * all.filter(isAsking).length < all.length;
  const window = all.slice(-WINDOW);
  const messages = countsReplies ? window : window.filter(isAsking);
  if (4 * messages.length < window.length) return false;
  const ms = (messages.at(-1)!.sentUs - messages[0]!.sentUs) / 1000;
  const least = Math.max(REPEATS.least, ms / REPEATS.everyMs);
  const copies = groupBy(messages, ({ line }) => line.replace(IDS, ""));
  const repeated = [...copies.values()].filter(({ length }) => length >= least);
  return repeated.flat().length >= REPEATED_SHARE * messages.length;
}

function explodes(messages: readonly SentMessage[], requests: number): boolean {
  const { length } = messages;
  const usSince = (index: number) =>
    messages.at(-1)!.sentUs - messages[index]!.sentUs;
  const links = new Set(messages.map(({ src, dest }) => `${src} ${dest}`));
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
