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
 * Only a circle of at most this many nodes is checked for timers. The timers of
 * more nodes are unlikely to fire in just the order of a circle.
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
  /** The number of copies that the sender has forwarded to the receiver. */
  forwarded: number;
  /** Whether the network has lost any of the copies so far. */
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
 * Whether a client's request set off many copies, and nodes were still sending
 * them halfway between that request and the end of the run.
 */
function mayBeEndless(
  copies: NonEmpty<TracedMessage>,
  table: MessageTable,
): boolean {
  if (copies.length < MIN_FORWARDED) return false;
  // If a peer's message triggered the first copy, the content changes from hop
  // to hop, as with a hop count. Such messages die out by themselves.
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
  let hops = pairCopies(copies, { neverSendsBack: true });
  if (hops === "impossible") {
    hops = pairCopies(copies, { neverSendsBack: false });
  }
  if (hops === "impossible" || !isNonEmpty(hops)) return undefined;

  const round = hops.map(traceRound).find((round) => round !== undefined);
  const isShort = round !== undefined && round.length <= MAX_TIMER_NODES;
  return isShort && mayComeFromTimers(hops) ? undefined : round;
}

/**
 * Pairs sent copies with received ones, until enough of them were forwarded and
 * the last one closes a circle.
 *
 * With `neverSendsBack`, it assumes that a node doesn't forward a copy to the
 * peer that it came from.
 *
 * @returns The hops up to that point, or none if it never comes. "impossible"
 * means that a node sent more copies than it had received.
 */
function pairCopies(
  copies: NonEmpty<TracedMessage>,
  { neverSendsBack }: { neverSendsBack: boolean },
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
    if (neverSendsBack) skipCopiesFrom(dest, inbox, link);
    const received = inbox[link.position];
    if (received === undefined || received.message.arrivedMs > sentMs) {
      // The sender had nothing to forward. Only a retry can explain this copy.
      if (followsLoss(hop.message, links)) continue;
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

/**
 * Advances a link past a peer's copies at its current position in the inbox.
 */
function skipCopiesFrom(peer: string, inbox: readonly Hop[], link: Link): void {
  while (inbox[link.position]?.message.src === peer) link.position++;
}

/** Whether a copy was lost between a message's two nodes, in any direction. */
function followsLoss(
  message: TracedMessage,
  links: ReadonlyMap<string, Link>,
): boolean {
  const forward = links.get(linkOf(message));
  const backward = links.get(reverseLinkOf(message));
  return forward?.hasLoss === true || backward?.hasLoss === true;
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
 * Whether the copies may be periodic gossip. The timers of a few nodes may fire
 * in turn, which looks like forwarding. But timers have a steady interval, and
 * a copy has to wait for the next tick.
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
