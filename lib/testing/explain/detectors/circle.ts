/**
 * Finds a message that programs pass on for ever. A program reads several messages at once,
 * so the last one that it got need not be the one that it forwards. This pairs them up
 * instead: on each link, the nth copy that a node sends forwards the nth copy that it got.
 * Nodes that gossip on a ticker break that count, or send long after the arrival.
 */
import { groupBy } from "../../../util/group_by.ts";
import { isClient, type TracedMessage } from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause } from "./cause.ts";
import { intervalOf } from "./repeats.ts";

/** The time that a program may need to pass a message on, in ms. */
const AT_ONCE_MS = 10;
/** So many copies must be forwarded at once, and this share of all so far. A fast ticker keeps up for a while. */
const FORWARDED = { least: 250, share: 0.9 };
/** One link must carry this many copies. In a large mesh, there are many even if each node forwards only its first. */
const MIN_ON_LINK = 8;
/** The largest number of nodes in a circle. */
const MAX_NODES = 64;
const TICKER = {
  /** The tickers of more nodes than this hardly ever fire in the order of a circle. */
  nodes: 3,
  /** No ticker is faster, in ms. */
  leastMs: 0.9,
  /** Copies wait for its ticks for at least this share of a gap. */
  wait: 0.05,
};

/** A message, and the copy that it has forwarded at once. */
interface Hop {
  message: TracedMessage;
  before?: Hop | undefined;
}

/** @param messages The messages between nodes, without replies. */
export function findCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): PlainCause | undefined {
  for (
    const copies of groupBy(messages, (one) => table.contentOf(one)).values()
  ) {
    // A message with a count of its hops starts at a peer's message, and dies out by itself.
    const start = table.at(copies[0]!.after);
    if (copies.length < FORWARDED.least || !isClient(start?.src ?? "")) {
      continue;
    }
    // Copies that have died out were in no circle.
    const halfwayMs = (start!.sentMs + table.messages.at(-1)!.sentMs) / 2;
    if (copies.at(-1)!.sentMs < halfwayMs) continue;
    // Many nodes skip the sender. Only those that can't have done so have a circle of two.
    const hops = paired(copies, true) ?? paired(copies, false);
    const circle = hops?.map(circleOf).find(Boolean);
    if (circle === undefined) continue;
    if (circle.length <= TICKER.nodes && mayBeTicker(hops!)) continue;
    const { src: node, sentMs: atMs } = circle[0]!;
    return {
      kind: "circle",
      node,
      atMs,
      messages: circle,
      remedy: { kind: "forward-once" },
    };
  }
  return undefined;
}

/**
 * Pairs the copies of one message until enough are forwarded at once, and the last one closes a circle.
 *
 * @returns Those hops; none if there are too few; `undefined` if a node has sent a copy that it can't have got.
 */
function paired(
  copies: readonly TracedMessage[],
  skipsSender: boolean,
): Hop[] | undefined {
  const hops = copies.map((message): Hop => ({ message }));
  const inboxes = groupBy(
    hops.filter(({ message }) => message.arrivals > 0)
      .sort((a, b) => a.message.arrivedMs - b.message.arrivedMs),
    ({ message }) => message.dest,
  );
  /** For each link: the position of the next copy to forward, the number of those forwarded, and whether a copy has got lost. */
  const links = new Map<
    string,
    { next: number; forwarded: number; loses: boolean }
  >();
  let [counted, forwarded] = [0, 0];
  for (const [i, hop] of hops.entries()) {
    const { src, dest, sentMs, lost } = hop.message;
    const isNew = !links.has(`${src} ${dest}`);
    const link = links.get(`${src} ${dest}`) ??
      { next: 0, forwarded: 0, loses: false };
    links.set(`${src} ${dest}`, link);
    link.loses ||= lost !== undefined;
    // The first node has the message from a client.
    if (isNew && src === copies[0]!.src) continue;
    const inbox = inboxes.get(src) ?? [];
    while (skipsSender && inbox[link.next]?.message.src === dest) link.next++;
    const got = inbox[link.next];
    const waitedMs = sentMs - (got?.message.arrivedMs ?? Infinity);
    if (waitedMs < 0) {
      // It may be a retry if the message or its reply has got lost.
      if (link.loses || links.get(`${dest} ${src}`)?.loses) continue;
      return undefined;
    }
    link.next++;
    counted++;
    if (waitedMs > AT_ONCE_MS) continue;
    hop.before = got;
    const needed = Math.max(FORWARDED.least, FORWARDED.share * counted);
    const isRepeated = ++link.forwarded >= MIN_ON_LINK;
    if (++forwarded >= needed && isRepeated && circleOf(hop)) {
      return hops.slice(0, i + 1);
    }
  }
  return [];
}

/** Follows a message back to a copy that its receiver has sent, and returns the hops from there. */
function circleOf(last: Hop): TracedMessage[] | undefined {
  const { src, dest } = last.message;
  // A node's message to itself is a circle only if it forwards another such message.
  if (src === dest && last.before?.message.src !== src) return undefined;
  const way: TracedMessage[] = [];
  let hop: Hop | undefined = last;
  for (; hop && way.length < MAX_NODES; hop = hop.before) {
    way.push(hop.message);
    if (hop.message.src === dest) return way.reverse();
  }
  return undefined;
}

/** The tickers of a few nodes may take turns, just as a forwarded message does. But their gaps are even, and copies wait. */
function mayBeTicker(hops: readonly Hop[]): boolean {
  const { src, dest } = hops.at(-1)!.message;
  const copies = hops.map(({ message }) => message)
    .filter((one) => one.src === src && one.dest === dest);
  const gapMs = intervalOf(copies) ?? 0;
  const waits = hops.flatMap(({ message, before }) =>
    before ? message.sentMs - before.message.arrivedMs : []
  );
  const waitMs = waits.reduce((sum, ms) => sum + ms, 0) / waits.length;
  return gapMs >= TICKER.leastMs &&
    waitMs >= TICKER.wait * gapMs;
}
