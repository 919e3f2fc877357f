/**
 * Finds a message that real programs forward to each other without end.
 *
 * A program reads several messages at once, so the last one that it received
 * need not be the one that it forwards. This module pairs them by counting: the
 * nth copy that a node sends to a peer forwards the nth copy that it received.
 * Nodes that gossip on a timer break that count, or send long after an arrival.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import {
  hasArrived,
  isClient,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Circle } from "./flood.ts";
import { findSteadyInterval } from "./intervals.ts";

/** A copy counts as forwarded if it leaves within this time of an arrival. */
const FORWARDING_MS = 10;
/**
 * A circle needs this many forwarded copies, as a fast timer can keep up for a
 * while.
 */
const MIN_FORWARDED = 250;
/** The minimum share of forwarded copies among all paired ones. */
const MIN_FORWARDED_SHARE = 0.9;
/**
 * One node must forward this many copies to the same peer. A large cluster has
 * many copies even if each node forwards only its first.
 */
const MIN_FORWARDED_ON_LINK = 8;
/** The largest number of nodes in a circle. */
const MAX_NODES = 64;
/**
 * The timers of more nodes than this hardly ever fire in the order of a circle.
 */
const MAX_TIMER_NODES = 3;
/** No timer has a shorter interval. */
const MIN_TIMER_MS = 0.9;
/**
 * On average, a copy waits for a timer for at least this share of its interval.
 */
const MIN_TIMER_WAIT_SHARE = 0.05;

/** One copy of the message. */
interface Hop {
  message: TracedMessage;
  /** The copy that this one forwards, if any. */
  previous?: Hop;
}

/** The state of the pairing for one sender and one receiver. */
interface Link {
  /** The position in the sender's inbox of the next copy to forward. */
  position: number;
  forwarded: number;
  hasLoss: boolean;
}

/**
 * Returns the first round of a circle.
 *
 * @param messages The messages between nodes, without replies.
 */
export function findCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): Circle | undefined {
  const byContent = groupBy(messages, (message) => table.contentOf(message));
  for (const copies of byContent.values()) {
    if (!mayBeEndless(copies, table)) continue;
    const round = findFirstRound(copies);
    if (round === undefined) continue;
    return {
      kind: "circle",
      node: round[0].src,
      atMs: round[0].sentMs,
      messages: round,
      remedy: { kind: "forward-once" },
    };
  }
  return undefined;
}

/**
 * Whether many copies follow a client's request, for at least half of the
 * remaining run.
 */
function mayBeEndless(
  copies: NonEmpty<TracedMessage>,
  table: MessageTable,
): boolean {
  if (copies.length < MIN_FORWARDED) return false;
  // Content that first follows a peer's message has changed on its way, as a
  // hop count does. Such messages die out by themselves.
  const trigger = table.at(copies[0].after);
  const lastOfRun = table.messages.at(-1);
  if (!trigger || !lastOfRun || !isClient(trigger.src)) return false;
  const halfwayMs = (trigger.sentMs + lastOfRun.sentMs) / 2;
  return lastItem(copies).sentMs >= halfwayMs;
}

function findFirstRound(
  copies: NonEmpty<TracedMessage>,
): NonEmpty<TracedMessage> | undefined {
  // Many nodes don't return a message to its sender. Try that first, so that a
  // circle of two is reported only if nothing else fits.
  let hops = pairCopies(copies, { skipsSender: true });
  if (hops === "impossible") hops = pairCopies(copies, { skipsSender: false });
  if (hops === "impossible" || !isNonEmpty(hops)) return undefined;

  const round = hops.map(traceRound).find((round) => round !== undefined);
  const isShort = round !== undefined && round.length <= MAX_TIMER_NODES;
  return isShort && mayComeFromTimers(hops) ? undefined : round;
}

/**
 * Pairs sent copies with received ones, until enough of them were forwarded and
 * the last one closes a circle.
 *
 * @returns The hops up to that point, or none if it never comes. "impossible"
 * means that a node sent more copies than it had received.
 */
function pairCopies(
  copies: NonEmpty<TracedMessage>,
  { skipsSender }: { skipsSender: boolean },
): Hop[] | "impossible" {
  const hops = copies.map((message): Hop => ({ message }));
  const inboxes = sortIntoInboxes(hops);
  const links = new Map<string, Link>();
  let paired = 0;
  let forwarded = 0;
  for (const [i, hop] of hops.entries()) {
    const { src, dest, sentMs, lost } = hop.message;
    const key = linkOf(hop.message);
    const forwardsClientRequest = src === copies[0].src && !links.has(key);
    const link = getOrInsert(links, key, createLink);
    if (lost !== undefined) link.hasLoss = true;
    if (forwardsClientRequest) continue;

    const inbox = inboxes.get(src) ?? [];
    while (skipsSender && inbox[link.position]?.message.src === dest) {
      link.position++;
    }
    const received = inbox[link.position];
    if (received === undefined || received.message.arrivedMs > sentMs) {
      const reverseLink = links.get(reverseLinkOf(hop.message));
      const mayBeRetry = link.hasLoss || reverseLink?.hasLoss;
      if (mayBeRetry) continue;
      return "impossible";
    }
    link.position++;
    paired++;
    if (sentMs - received.message.arrivedMs > FORWARDING_MS) continue;

    hop.previous = received;
    link.forwarded++;
    forwarded++;
    const isEnough = forwarded >= MIN_FORWARDED &&
      forwarded >= MIN_FORWARDED_SHARE * paired &&
      link.forwarded >= MIN_FORWARDED_ON_LINK;
    if (isEnough && traceRound(hop)) return hops.slice(0, i + 1);
  }
  return [];
}

function createLink(): Link {
  return { position: 0, forwarded: 0, hasLoss: false };
}

/** Returns the copies that each node received, in the order of arrival. */
function sortIntoInboxes(hops: readonly Hop[]): Map<string, Hop[]> {
  const arrived = hops
    .filter(({ message }) => hasArrived(message))
    .sort((a, b) => a.message.arrivedMs - b.message.arrivedMs);
  return groupBy(arrived, ({ message }) => message.dest);
}

/**
 * Follows a copy back to one that its receiver sent, and returns the round from
 * there.
 */
function traceRound(last: Hop): NonEmpty<TracedMessage> | undefined {
  const { src, dest } = last.message;
  // A node's message to itself is a circle only if it forwards another such
  // message.
  if (src === dest && last.previous?.message.src !== src) return undefined;
  const round: NonEmpty<TracedMessage> = [last.message];
  let hop = last;
  while (hop.message.src !== dest) {
    if (!hop.previous || round.length === MAX_NODES) return undefined;
    hop = hop.previous;
    round.unshift(hop.message);
  }
  return round;
}

/**
 * The timers of a few nodes may fire in turn, which looks like forwarding. But
 * timers have a steady interval, and a copy has to wait for the next tick.
 */
function mayComeFromTimers(hops: NonEmpty<Hop>): boolean {
  const lastLink = linkOf(lastItem(hops).message);
  const copiesOnLink = hops
    .map(({ message }) => message)
    .filter((message) => linkOf(message) === lastLink);
  const intervalMs = findSteadyInterval(copiesOnLink);
  if (intervalMs === undefined || intervalMs < MIN_TIMER_MS) return false;

  const waitsMs: number[] = [];
  for (const { message, previous } of hops) {
    if (previous) waitsMs.push(message.sentMs - previous.message.arrivedMs);
  }
  const meanWaitMs = waitsMs.reduce((sum, ms) => sum + ms, 0) / waitsMs.length;
  return meanWaitMs >= MIN_TIMER_WAIT_SHARE * intervalMs;
}
