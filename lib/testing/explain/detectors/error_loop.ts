/**
 * Finds two nodes that answer each other's errors with errors, which never
 * ends.
 */
import { groupBy } from "../../../util/group_by.ts";

/**
 * An ordinary message can cause this many errors, because the network may
 * duplicate it.
 */
const ERRORS_PER_MESSAGE = 2;
/**
 * In a loop, each node sends at least this many errors that no ordinary message
 * explains.
 */
const MIN_UNEXPLAINED = 5;

interface Addressed {
  src: string;
  dest: string;
}

/**
 * Returns the first error of such a loop, and the next one in the opposite
 * direction. It goes by their number, because errors may lack ids that link
 * them.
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
      countUnexplained(node, errors, ordinary) >= MIN_UNEXPLAINED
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
 * Counts a node's errors beyond those that the ordinary messages to it can
 * explain.
 */
function countUnexplained(
  node: string,
  errors: readonly Addressed[],
  ordinary: readonly Addressed[],
): number {
  const sent = errors.filter(({ src }) => src === node);
  const received = ordinary.filter(({ dest }) => dest === node);
  return sent.length - ERRORS_PER_MESSAGE * received.length;
}
