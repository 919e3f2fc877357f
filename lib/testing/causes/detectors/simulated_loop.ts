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
  const finder = new LoopFinder(table, (message) => table.contentOf(message));
  for (const message of messages.slice(0, MAX_SEARCHED_MESSAGES)) {
    const loop = finder.findLoopEndingIn(message);
    if (loop) return loop;
  }
  return undefined;
}

/**
 * Examines messages in the order in which they were sent. To rule out periodic
 * gossip, which also repeats messages, a loop's chain of copies must start with
 * a client request, and each node must forward the message the instant it
 * arrives.
 */
export class LoopFinder {
  readonly #table: MessageTable;
  readonly #contentOf: (message: TracedMessage) => string;
  /**
   * The messages that have no such chain. A chain that a timer started may be
   * thousands of copies long, so tracing all of it for each copy would take
   * quadratic time.
   */
  readonly #deadEnds = new Set<TracedMessage>();

  /** @param contentOf Returns a key that is equal for all copies of a message. */
  constructor(
    table: MessageTable,
    contentOf: (message: TracedMessage) => string,
  ) {
    this.#table = table;
    this.#contentOf = contentOf;
  }

  /** Returns the loop that `last` completes, if any. */
  findLoopEndingIn(last: TracedMessage): ForwardingLoop | undefined {
    if (!isInternal(last) || isReply(last)) return undefined;
    const earlierCopies = this.#traceBackToClient(last);
    if (earlierCopies) return findLoopInChain(last, earlierCopies);
    this.#deadEnds.add(last);
    return undefined;
  }

  /**
   * Returns the chain of copies that led to `last`, oldest first. Returns
   * `undefined` unless the chain starts with a client request and every copy was
   * forwarded without delay.
   */
  #traceBackToClient(last: TracedMessage): TracedMessage[] | undefined {
    const earlierCopies: TracedMessage[] = [];
    let copy = last;
    while (true) {
      const input = this.#table.lastInputBefore(copy);
      if (input === undefined || this.#deadEnds.has(input)) return undefined;
      const wasDelayed = input.arrivedMs < copy.sentMs;
      if (wasDelayed) return undefined;
      if (isClient(input.src)) return earlierCopies;
      if (this.#contentOf(input) !== this.#contentOf(last)) return undefined;
      earlierCopies.unshift(input);
      copy = input;
    }
  }
}

/** Returns the loop that `last` completes, given the copies that led to it. */
function findLoopInChain(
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
