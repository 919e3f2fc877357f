/** The hint on requests that a node never answered, although the test is valid. */
import {
  type HistoryEntry,
  requestTypeOf,
} from "../../../testing/checkers/history.ts";
import { explainMissingReply } from "../../../testing/causes/detectors/missing_reply.ts";
import {
  formatBody,
  formatOperation,
  formatTimelineLine,
} from "../../../testing/causes/evidence_lines.ts";
import {
  isInternal,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import { createSubject } from "../../../testing/causes/messages/subject.ts";
import { formatValue } from "../../../testing/causes/phrases.ts";
import { plural } from "../../../util/plural.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { findUnanswered, type Unanswered } from "../../runner/unanswered.ts";
import { findLockWaits, hasIgnoredNode } from "../analysis/stuck.ts";
import { stuckNodeLines } from "../words/thread_lines.ts";

/**
 * Describes the first unanswered request that no fault explains, with its
 * messages and the node's stacks. Returns no lines if there is none.
 */
export function hangLines(result: TestResult): string[] {
  if (hasIgnoredNode(result)) return [];
  const hang = findHang(result);
  if (hang === undefined) return [];
  const [first] = hang.entries;
  const stacks = result.stacks?.find(({ node }) => node === first.node);
  const threadLines = stacks ? stuckNodeLines(stacks, result.looping) : [];
  return [describeHang(hang), ...messageLines(first, result), ...threadLines];
}

/** Returns the first group of unanswered requests that no fault explains. */
function findHang(result: TestResult): Unanswered | undefined {
  // Final requests follow a recovery period. If a thread still waits for a lock
  // after that, an earlier fault is no excuse.
  const hasRecovered = result.history.some(({ final }) => final);
  const staysLocked = (node: string) =>
    hasRecovered && findLockWaits(result, node) !== undefined;
  return findUnanswered(result).find(({ isExcused, entries: [first] }) =>
    !isExcused || staysLocked(first.node)
  );
}

/** Returns the first sentence of the hint. */
function describeHang({ entries, isStuck }: Unanswered): string {
  const [first] = entries;
  const { node, index } = first;
  const type = formatValue(requestTypeOf(first));
  const laterCount = entries.length - 1;
  if (isStuck) {
    const requests = laterCount === 0
      ? `its last ${type} request, operation ${index},`
      : `its last ${entries.length} ${type} requests, from operation ${index} on,`;
    return `${node} may be stuck, as it left ${requests} unanswered:`;
  }
  const others = laterCount === 0
    ? ""
    : ` and ${plural(laterCount, "later one")}`;
  return `${node} left a request${others} unanswered, although no fault disturbed it:`;
}

/** Shows a request, and the RPC at which it got stuck. */
function messageLines(entry: HistoryEntry, result: TestResult): string[] {
  const subject = { ...createSubject(tableOf(result)), operations: [entry] };
  const messages = explainMissingReply(subject)?.messages ?? [];
  return [
    formatTimelineLine(entry.invokedAt, formatOperation(entry)),
    ...messages.filter(isInternal).map(formatMessage),
  ];
}

function formatMessage(
  { sentMs, src, dest, body, lost }: TracedMessage,
): string {
  const fate = lost === undefined ? "" : `; it was lost (${lost})`;
  const text = `${src} sent ${formatBody(body)} to ${dest}${fate}`;
  return formatTimelineLine(sentMs, text);
}
