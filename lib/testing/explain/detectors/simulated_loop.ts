/**
 * Detects a forwarding loop (a "circle" in reports) in a simulation: nodes pass
 * a message to each other forever. Each copy is assumed to be a reaction to the
 * last message that its sender received. A round is one trip around the loop.
 */
import { isNonEmpty } from "../../../util/non_empty.ts";
import { isReply } from "../messages/linker.ts";
import {
  isClient,
  isInternal,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { ForwardingLoop } from "./flood.ts";

/** Limits the search, because each message is traced back along its chain. */
const MAX_SEARCHED_MESSAGES = 20_000;
/** A message must return to a node this many times to count as looping. */
const MIN_ROUNDS = 3;

/**
 * Returns the first loop that a message completes, among the first {@linkcode
 * MAX_SEARCHED_MESSAGES} of `messages`.
 */
export function findSimulatedLoop(
  messages: readonly TracedMessage[],
  table: MessageTable,
): ForwardingLoop | undefined {
  const contentOf = (message: TracedMessage) => table.contentOf(message);
  for (const message of messages.slice(0, MAX_SEARCHED_MESSAGES)) {
    const loop = findLoopEndingIn(message, table, contentOf);
    if (loop) return loop;
  }
  return undefined;
}

/**
 * Returns the loop that `last` completes, if any. To rule out periodic
 * gossip, which also repeats messages, the chain must start with a client
 * request, and each node must forward the message the instant it arrives.
 *
 * @param contentOf Returns a key that is equal for all copies of a message.
 */
export function findLoopEndingIn(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): ForwardingLoop | undefined {
  if (!isInternal(last) || isReply(last)) return undefined;
  const earlierCopies = traceBackToClient(last, table, contentOf);
  if (earlierCopies === undefined) return undefined;
  // Count rounds from the sender of `last`. Each earlier copy that this node
  // sent has since come back to it, and `last` starts the next round.
  const startsRound = ({ src }: TracedMessage) => src === last.src;
  const completedRounds = earlierCopies.filter(startsRound).length;
  if (completedRounds < MIN_ROUNDS) return undefined;

  const lastRoundStart = earlierCopies.findLastIndex(startsRound);
  const lastRound = earlierCopies.slice(lastRoundStart);
  if (!isNonEmpty(lastRound)) return undefined;
  return {
    kind: "circle",
    node: last.src,
    atMs: last.sentMs,
    messages: lastRound,
    remedy: { kind: "forward-once" },
  };
}

/**
 * Returns the chain of copies that led to `last`, oldest first. Returns
 * `undefined` unless the chain starts with a client request and every copy was
 * forwarded without delay.
 */
function traceBackToClient(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): TracedMessage[] | undefined {
  const earlierCopies: TracedMessage[] = [];
  let copy = last;
  while (true) {
    const input = table.lastInputBefore(copy);
    if (input === undefined) return undefined;
    const wasDelayed = input.arrivedMs < copy.sentMs;
    if (wasDelayed) return undefined;
    if (isClient(input.src)) return earlierCopies;
    if (contentOf(input) !== contentOf(last)) return undefined;
    earlierCopies.unshift(input);
    copy = input;
  }
}
