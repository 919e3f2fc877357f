/**
 * Detects a circle in a simulation: a message that nodes forward to each other
 * forever. Each copy is assumed to be a reaction to the last message that its
 * sender received.
 */
import { isNonEmpty } from "../../../util/non_empty.ts";
import { isReply } from "../messages/linker.ts";
import {
  isClient,
  isInternal,
  type TracedMessage,
} from "../messages/message.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Circle } from "./flood.ts";

/** The search covers only this many messages from the start of a run. */
const MAX_SEARCHED_MESSAGES = 20_000;
/** In a circle, a node sends the same message at least this many times. */
const MIN_ROUNDS = 4;

/** Returns the first circle that any of `messages` completes. */
export function findSimulatedCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): Circle | undefined {
  const contentOf = (message: TracedMessage) => table.contentOf(message);
  for (const message of messages.slice(0, MAX_SEARCHED_MESSAGES)) {
    const circle = findCircleEndingIn(message, table, contentOf);
    if (circle) return circle;
  }
  return undefined;
}

/**
 * Returns the circle that `last` completes, if any. To rule out periodic
 * gossip, which also repeats messages, the chain must start with a client
 * request, and each node must forward the message the instant it arrives.
 *
 * @param contentOf Returns a key that is equal for all copies of a message.
 */
export function findCircleEndingIn(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): Circle | undefined {
  if (!isInternal(last) || isReply(last)) return undefined;
  const earlierCopies = traceBackToClient(last, table, contentOf);
  if (earlierCopies === undefined) return undefined;
  const startsRound = ({ src }: TracedMessage) => src === last.src;
  const timesSent = earlierCopies.filter(startsRound).length + 1;
  const lastRound = earlierCopies.slice(
    earlierCopies.findLastIndex(startsRound),
  );
  if (timesSent < MIN_ROUNDS || !isNonEmpty(lastRound)) return undefined;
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
    const input = table.at(copy.after);
    if (!input || input.arrivedMs < copy.sentMs) return undefined;
    if (isClient(input.src)) return earlierCopies;
    if (contentOf(input) !== contentOf(last)) return undefined;
    earlierCopies.unshift(input);
    copy = input;
  }
}
