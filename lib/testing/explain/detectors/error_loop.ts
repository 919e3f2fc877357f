/** Finds two nodes that answer each other's errors with errors. That never ends. */
import { groupBy } from "../../../util/group_by.ts";

/** Another message explains at most this many errors, because the network may duplicate it. */
const ERRORS_PER_MESSAGE = 2;
/** Both nodes must have sent at least this many errors that no other message explains. */
const MIN_UNEXPLAINED = 5;

/**
 * Returns an error of such a loop, and the next one in the other direction. It
 * counts the errors, because they need not have ids that link them.
 *
 * @param messages The messages between nodes, from the start of a run.
 */
export function findErrorLoop<M extends { src: string; dest: string }>(
  messages: readonly M[],
  isError: (message: M) => boolean,
): [M, M] | undefined {
  if (!messages.some(isError)) return undefined;
  const pairs = groupBy(
    messages,
    ({ src, dest }) => src < dest ? `${src} ${dest}` : `${dest} ${src}`,
  );
  for (const pair of pairs.values()) {
    const errors = pair.filter(isError);
    const sendsTooMany = (node: string) => {
      const sent = errors.filter(({ src }) => src === node);
      const got = pair.filter((one) => one.dest === node && !isError(one));
      return sent.length >= ERRORS_PER_MESSAGE * got.length + MIN_UNEXPLAINED;
    };
    const [first] = errors;
    if (first && sendsTooMany(first.src) && sendsTooMany(first.dest)) {
      return [
        first,
        errors.find((one) => one !== first && one.src === first.dest)!,
      ];
    }
  }
  return undefined;
}
