/**
 * Finds a circle in a simulation: a message that nodes forward to each other
 * without end. Each copy is traced back to the last message that its sender had
 * received.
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

/** Only this many messages, from the start of a run, are searched. */
const MAX_SEARCHED = 20_000;
/** In a circle, a node sends the same message at least this many times. */
const MIN_ROUNDS = 4;

/** Returns the first circle that one of the messages closes. */
export function findSimulatedCircle(
  messages: readonly TracedMessage[],
  table: MessageTable,
): Circle | undefined {
  const contentOf = (message: TracedMessage) => table.contentOf(message);
  for (const message of messages.slice(0, MAX_SEARCHED)) {
    const circle = findCircleEndingIn(message, table, contentOf);
    if (circle) return circle;
  }
  return undefined;
}

/**
 * Returns the circle that a message closes in a simulation. Periodic gossip
 * repeats messages, too, so a circle must start at a client's request, and each
 * node must forward the message at the instant of its arrival.
 *
 * @param contentOf Returns the same text for all copies of a message.
 */
export function findCircleEndingIn(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): Circle | undefined {
  if (!isInternal(last) || isReply(last)) return undefined;
  const earlier = traceBackToClient(last, table, contentOf);
  if (earlier === undefined) return undefined;
  const startsRound = ({ src }: TracedMessage) => src === last.src;
  const timesSent = earlier.filter(startsRound).length + 1;
  const lastRound = earlier.slice(earlier.findLastIndex(startsRound));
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
 * Returns the earlier copies of a message, if nodes have forwarded it without a
 * pause ever since a client's request.
 */
function traceBackToClient(
  last: TracedMessage,
  table: MessageTable,
  contentOf: (message: TracedMessage) => string,
): TracedMessage[] | undefined {
  const earlier: TracedMessage[] = [];
  let copy = last;
  while (true) {
    const input = table.at(copy.after);
    if (!input || input.arrivedMs < copy.sentMs) return undefined;
    if (isClient(input.src)) return earlier;
    if (contentOf(input) !== contentOf(last)) return undefined;
    earlier.unshift(input);
    copy = input;
  }
}
