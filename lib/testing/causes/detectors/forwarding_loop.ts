/**
 * Detects a forwarding loop in a test of real programs: nodes pass a message to
 * each other forever. A round is one trip around the loop.
 *
 * A program reads messages in batches, so the message that it forwards is not
 * necessarily the last that it received. This module therefore pairs copies by
 * position: the nth copy that a node sends to a peer is assumed to forward the
 * nth copy that the node received. Periodic gossip doesn't fit this pattern,
 * because nodes then send more copies than they receive, or send them long
 * after an arrival.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem, type NonEmpty } from "../../../util/non_empty.ts";
import {
  hasArrived,
  isClient,
  linkOf,
  reverseLinkOf,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { ForwardingLoop } from "./flood.ts";
import { findSteadyInterval } from "./intervals.ts";

/** A copy counts as forwarded if it is sent within this time of an arrival. */
const MAX_FORWARDING_DELAY_MS = 10;
/**
 * The minimum number of forwarded copies in a loop. It is high because a fast
 * timer can look like forwarding for a while.
 */
const MIN_FORWARDED_COPIES = 250;
/** The minimum fraction of paired copies that must count as forwarded. */
const MIN_FORWARDED_SHARE = 0.9;
/**
 * Some node must forward this many copies to the same peer. The total alone is
 * not enough, because a large cluster sends many copies even if each node
 * forwards the message only once.
 */
const MIN_FORWARDED_ON_LINK = 8;
/** The search gives up on a round with more hops than this. */
const MAX_ROUND_HOPS = 64;
/**
 * Only loops of up to this many nodes are checked for periodic gossip. With
 * more nodes, timers are unlikely to fire in exactly the order of a loop.
 */
const MAX_TIMER_NODES = 3;
/** Intervals shorter than this are assumed not to come from a timer. */
const MIN_TIMER_INTERVAL_MS = 0.9;
/**
 * If a timer sends the copies, the mean delay between receiving and sending is
 * at least this fraction of the timer's interval.
 */
const MIN_TIMER_WAIT_SHARE = 0.05;

/** One copy of the message. */
interface Hop {
  message: TracedMessage;
  /** The copy that this one forwards, if any. */
  previous?: Hop;
}

/** The outcome of pairing sent copies with received copies. */
type Pairing =
  /** `hops` holds all copies up to and including the one that closes a loop. */
  | { kind: "loop"; hops: Hop[]; closingHop: Hop }
  /** The copies can be paired, but give too little evidence of a loop. */
  | { kind: "no-loop" }
  /** A node sent a peer more copies than arrivals and losses can explain. */
  | { kind: "surplus-copy" };

/** The state of the pairing for one sender and one receiver. */
interface LinkState {
  /** The position in the sender's inbox of the next copy to forward. */
  position: number;
  /** The number of copies that the sender has forwarded to the receiver. */
  forwardedCount: number;
  /** Whether the network has lost any of the copies so far. */
  hasLoss: boolean;
}

/**
 * Returns a loop with its first round as evidence, or `undefined` if there is
 * no loop.
 *
 * @param messages The internal messages, excluding acknowledgements.
 */
export function findForwardingLoop(
  messages: readonly TracedMessage[],
  table: MessageTable,
): ForwardingLoop | undefined {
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
  if (copies.length < MIN_FORWARDED_COPIES) return false;
  // If a peer's message triggered the first copy, the content changes from hop
  // to hop, as with a hop count. Such messages die out by themselves.
  const trigger = table.lastInputBefore(copies[0]);
  if (!trigger || !isClient(trigger.src)) return false;
  const lastOfRun = table.messages.at(-1);
  if (lastOfRun === undefined) return false;
  const halfwayMs = (trigger.sentMs + lastOfRun.sentMs) / 2;
  return lastItem(copies).sentMs >= halfwayMs;
}

/**
 * Returns the first round of a loop, or `undefined` if the copies form no loop
 * or may be periodic gossip.
 */
function findFirstRound(
  copies: NonEmpty<TracedMessage>,
): NonEmpty<TracedMessage> | undefined {
  // Many programs don't forward a message back to its sender. Try that
  // assumption first, so that a two-node loop is reported only if nothing
  // else fits.
  let pairing = pairCopies(copies, { neverSendsBack: true });
  if (pairing.kind === "surplus-copy") {
    pairing = pairCopies(copies, { neverSendsBack: false });
  }
  if (pairing.kind !== "loop") return undefined;

  const { hops, closingHop } = pairing;
  // `closingHop` proves the loop only after many copies. Report the earliest
  // round instead, which shows how the loop began.
  const round = hops.map(traceRound).find((traced) => traced !== undefined);
  if (round === undefined) return undefined;
  const mayBeGossip = round.length <= MAX_TIMER_NODES &&
    mayComeFromTimers(hops, closingHop);
  return mayBeGossip ? undefined : round;
}

/**
 * Pairs each sent copy with the received copy that it forwards. Stops at the
 * first copy that closes a loop once enough copies have been forwarded.
 *
 * `neverSendsBack` assumes that nodes don't forward a copy to its sender.
 */
function pairCopies(
  copies: NonEmpty<TracedMessage>,
  { neverSendsBack }: { neverSendsBack: boolean },
): Pairing {
  const hops = copies.map((message): Hop => ({ message }));
  const originNode = copies[0].src;
  const inboxes = sortIntoInboxes(hops);
  const links = new Map<string, LinkState>();
  let pairedCount = 0;
  let forwardedCount = 0;
  for (const [i, hop] of hops.entries()) {
    const { src, dest, sentMs, lost } = hop.message;
    const key = linkOf(hop.message);
    // The node that got the client's request sends its first copy to each peer
    // without having received a copy.
    const isFirstOnLink = !links.has(key);
    const forwardsClientRequest = src === originNode && isFirstOnLink;
    const link = getOrInsert(links, key, createLinkState);
    if (lost !== undefined) link.hasLoss = true;
    if (forwardsClientRequest) continue;

    const inbox = inboxes.get(src) ?? [];
    if (neverSendsBack) skipCopiesFrom(dest, inbox, link);
    const received = inbox[link.position];
    if (received === undefined || received.message.arrivedMs > sentMs) {
      // The sender had nothing to forward. Only a retry can explain this copy.
      if (followsLoss(hop.message, links)) continue;
      return { kind: "surplus-copy" };
    }
    link.position++;
    pairedCount++;
    // A late copy uses up an arrival but lowers the share of forwarded copies.
    if (sentMs - received.message.arrivedMs > MAX_FORWARDING_DELAY_MS) continue;

    hop.previous = received;
    link.forwardedCount++;
    forwardedCount++;
    const hasEnoughEvidence = forwardedCount >= MIN_FORWARDED_COPIES &&
      forwardedCount >= MIN_FORWARDED_SHARE * pairedCount &&
      link.forwardedCount >= MIN_FORWARDED_ON_LINK;
    if (hasEnoughEvidence && traceRound(hop)) {
      return { kind: "loop", hops: hops.slice(0, i + 1), closingHop: hop };
    }
  }
  return { kind: "no-loop" };
}

/** Advances `link.position` past any consecutive copies from `peer`. */
function skipCopiesFrom(
  peer: string,
  inbox: readonly Hop[],
  link: LinkState,
): void {
  while (inbox[link.position]?.message.src === peer) link.position++;
}

/**
 * Whether a copy was lost in either direction between the message's sender and
 * receiver.
 */
function followsLoss(
  message: TracedMessage,
  links: ReadonlyMap<string, LinkState>,
): boolean {
  const forward = links.get(linkOf(message));
  const backward = links.get(reverseLinkOf(message));
  return forward?.hasLoss === true || backward?.hasLoss === true;
}

function createLinkState(): LinkState {
  return { position: 0, forwardedCount: 0, hasLoss: false };
}

/** Returns the copies that each node received, in the order of arrival. */
function sortIntoInboxes(hops: readonly Hop[]): Map<string, Hop[]> {
  const arrived = hops
    .filter(({ message }) => hasArrived(message))
    .sort((a, b) => a.message.arrivedMs - b.message.arrivedMs);
  return groupBy(arrived, ({ message }) => message.dest);
}

/**
 * Follows the forwarding chain backwards from `last` until it reaches a copy
 * that the receiver of `last` sent. Returns that round in sending order, or
 * `undefined` if the chain doesn't form a loop.
 */
function traceRound(last: Hop): NonEmpty<TracedMessage> | undefined {
  const { src, dest } = last.message;
  // A node's message to itself is a loop only if it forwards another such
  // message.
  if (src === dest && last.previous?.message.src !== src) return undefined;
  const round: NonEmpty<TracedMessage> = [last.message];
  let hop = last;
  while (hop.message.src !== dest) {
    if (!hop.previous || round.length === MAX_ROUND_HOPS) return undefined;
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
function mayComeFromTimers(hops: readonly Hop[], closingHop: Hop): boolean {
  const closingLink = linkOf(closingHop.message);
  const copiesOnLink = hops
    .map(({ message }) => message)
    .filter((message) => linkOf(message) === closingLink);
  const intervalMs = findSteadyInterval(copiesOnLink);
  if (intervalMs === undefined || intervalMs < MIN_TIMER_INTERVAL_MS) {
    return false;
  }

  const waitsMs: number[] = [];
  for (const { message, previous } of hops) {
    if (previous) waitsMs.push(message.sentMs - previous.message.arrivedMs);
  }
  const meanWaitMs = waitsMs.reduce((sum, ms) => sum + ms, 0) / waitsMs.length;
  return meanWaitMs >= MIN_TIMER_WAIT_SHARE * intervalMs;
}
