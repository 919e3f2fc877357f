/**
 * Explains a test that was stopped because a node kept retrying a request to a
 * store.
 */
import { ErrorCode } from "../../../util/errors.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { TracedMessage } from "../messages/message.ts";
import { type RetryLoop, toRetryPatterns } from "../messages/retry_loop.ts";
import type { MessageTable } from "../messages/table.ts";
import type { Remedy } from "./cause.ts";
import type { Storm } from "./flood.ts";
import { remedyForRepeats } from "./repeats.ts";

/**
 * Describes a retry loop by its most frequent failed request, and suggests a
 * fix. Returns `undefined` if the loop's messages were not recorded.
 */
export function explainRetryLoop(
  loop: RetryLoop,
  table: MessageTable,
): Storm | undefined {
  const copies = findMostFrequentFailure(loop, table);
  if (copies === undefined) return undefined;
  const [first] = copies;
  const error = table.firstReplyTo(first);
  if (error === undefined) return undefined;
  return {
    kind: "storm",
    node: loop.node,
    atMs: first.sentMs,
    messages: [first, error],
    count: copies.length,
    remedy: chooseRemedy(copies, error, table),
  };
}

/**
 * Returns the largest group of requests with the same exact pattern and
 * error code. A loop can have several groups, because both the `from` field of
 * a `cas` and the error may change between attempts.
 */
function findMostFrequentFailure(
  { node, pattern, tries }: RetryLoop,
  table: MessageTable,
): NonEmpty<TracedMessage> | undefined {
  const matching = table.internal.filter((request) =>
    request.src === node && matchesPattern(request, pattern)
  );
  // The loop ran until the test was stopped, so its requests are the last ones.
  const attempts = matching.slice(-tries);
  const failed = attempts.filter((request) => table.errorOf(request));
  const groups = groupBy(failed, (request) => {
    const code = table.errorOf(request)?.["code"];
    return `${toRetryPatterns(request).exact} ${code}`;
  });
  const [largest] = [...groups.values()].sort((a, b) => b.length - a.length);
  return largest;
}

function matchesPattern(request: TracedMessage, pattern: string): boolean {
  const { loose, exact } = toRetryPatterns(request);
  return pattern === loose || pattern === exact;
}

/**
 * Suggests handling a missing key, or rereading a stale value. If the messages
 * show neither, falls back to checking the `from` field of the `cas`.
 */
function chooseRemedy(
  copies: NonEmpty<TracedMessage>,
  error: TracedMessage,
  table: MessageTable,
): Remedy | undefined {
  if (error.body["code"] === ErrorCode.keyDoesNotExist) {
    const isCas = copies[0].body.type === "cas";
    return { kind: isCas ? "create-key" : "start-empty" };
  }
  // A node that tries another `from` each time already knows that it must match.
  if (copies.length === 1) return undefined;
  return remedyForRepeats(copies, table) ?? { kind: "check-from" };
}
