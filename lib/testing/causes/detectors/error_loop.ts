/**
 * Detects an error loop: two nodes that keep replying to each other's errors
 * with more errors.
 */
import { groupBy } from "../../../util/group_by.ts";

/**
 * The number of error replies that one ordinary (non-error) message is assumed
 * to account for. It exceeds 1 because the network may duplicate the message.
 */
const MAX_ERRORS_PER_MESSAGE = 2;
/**
 * To count as a loop, each node must send at least this many errors that can't
 * be replies to ordinary messages.
 */
const MIN_EXCESS_ERRORS = 5;

interface Addressed {
  src: string;
  dest: string;
}

/**
 * Finds two nodes in an error loop. Returns the first error between them, and
 * the next error in the opposite direction. Loops are detected by counting,
 * because errors may lack the ids needed to match them to requests.
 *
 * @param messages The messages between nodes, from the start of a run.
 */
export function findErrorLoop<Message extends Addressed>(
  messages: readonly Message[],
  isError: (message: Message) => boolean,
): [error: Message, answer: Message] | undefined {
  if (!messages.some(isError)) return undefined;
  for (const conversation of groupBy(messages, toPairKey).values()) {
    const errors = conversation.filter(isError);
    const [first, ...later] = errors;
    if (first === undefined) continue;
    const answer = later.find(({ src }) => src === first.dest);
    if (answer === undefined) continue;

    const ordinary = conversation.filter((message) => !isError(message));
    const isLoop = [first.src, first.dest].every((node) =>
      countExcessErrors(node, errors, ordinary) >= MIN_EXCESS_ERRORS
    );
    if (isLoop) return [first, answer];
  }
  return undefined;
}

/** Returns the same key for both directions between two nodes. */
function toPairKey({ src, dest }: Addressed): string {
  return src < dest ? `${src} ${dest}` : `${dest} ${src}`;
}

/**
 * Returns how many more errors a node sent than the ordinary messages that it
 * received can account for. The result may be negative.
 */
function countExcessErrors(
  node: string,
  errors: readonly Addressed[],
  ordinary: readonly Addressed[],
): number {
  const sent = errors.filter(({ src }) => src === node);
  const received = ordinary.filter(({ dest }) => dest === node);
  return sent.length - MAX_ERRORS_PER_MESSAGE * received.length;
}
