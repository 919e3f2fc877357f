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
 * MAX_SEARCHED_MESSAGES} of `messages`. To rule out periodic gossip, which also
 * repeats messages, the chain of copies must start with a client request, and
 * each node must forward the message the instant it arrives.
 */
export function findSimulatedLoop(
  messages: readonly TracedMessage[],
  table: MessageTable,
): ForwardingLoop | undefined {
  // A chain that a timer started may be thousands of copies long. Tracing all
  // of it for each copy would take quadratic time.
  const deadEnds = new Set<TracedMessage>();
  for (const message of messages.slice(0, MAX_SEARCHED_MESSAGES)) {
    if (!isInternal(message) || isReply(message)) continue;
    const earlierCopies = traceBackToClient(message, table, deadEnds);
    if (earlierCopies === undefined) {
      deadEnds.add(message);
      continue;
    }
    const loop = findLoopEndingIn(message, earlierCopies);
    if (loop) return loop;
  }
  return undefined;
}

/** Returns the loop that `last` completes, given the copies that led to it. */
function findLoopEndingIn(
  last: TracedMessage,
  earlierCopies: readonly TracedMessage[],
): ForwardingLoop | undefined {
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
 *
 * @param deadEnds The messages that are known to have no such chain.
 */
function traceBackToClient(
  last: TracedMessage,
  table: MessageTable,
  deadEnds: ReadonlySet<TracedMessage>,
): TracedMessage[] | undefined {
  const earlierCopies: TracedMessage[] = [];
  let copy = last;
  while (true) {
    const input = table.lastInputBefore(copy);
    if (input === undefined || deadEnds.has(input)) return undefined;
    const wasDelayed = input.arrivedMs < copy.sentMs;
    if (wasDelayed) return undefined;
    if (isClient(input.src)) return earlierCopies;
    if (table.contentOf(input) !== table.contentOf(last)) return undefined;
    earlierCopies.unshift(input);
    copy = input;
  }
}
