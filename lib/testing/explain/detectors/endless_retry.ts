/** Explains the loop of retries that has ended a test. */
import { ErrorCode } from "../../../util/errors.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { TracedMessage } from "../messages/message.ts";
import { patternsOf, type RetryLoop } from "../messages/retry_loop.ts";
import type { MessageTable } from "../messages/table.ts";
import type { PlainCause, Remedy } from "./cause.ts";
import { remedyForRepeats } from "./repeats.ts";

/** Returns no cause if the loop's messages were not kept. */
export function endlessRetry(
  { node, type, pattern, tries }: RetryLoop,
  table: MessageTable,
): PlainCause[] {
  const failed = table.internal
    .filter((one) =>
      one.src === node && Object.values(patternsOf(one)).includes(pattern)
    )
    .slice(-tries).filter((one) => table.errorOf(one));
  // Both `from` and the error may have changed during the loop.
  const codeOf = (one: TracedMessage) => table.errorOf(one)?.["code"];
  const groups = groupBy(failed, (one) => patternsOf(one).exact + codeOf(one));
  const [copies = []] = [...groups.values()].sort((a, b) =>
    b.length - a.length
  );
  const [first] = copies;
  const error = table.at(first?.reply);
  if (!first || !error) return [];
  const remedy: Remedy = codeOf(first) === ErrorCode.keyDoesNotExist
    ? { kind: type === "cas" ? "create-key" : "start-empty" }
    : remedyForRepeats(copies, table) ?? { kind: "check-from" };
  return [{
    kind: "storm",
    node,
    atMs: first.sentMs,
    messages: [first, error],
    count: copies.length,
    remedy,
  }];
}
