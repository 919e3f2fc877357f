/** The hint on requests that a node never answered, although the test is valid. */
import {
  type HistoryEntry,
  requestTypeOf,
} from "../../../testing/checkers/history.ts";
import { explainMissingReply } from "../../../testing/explain/detectors/missing_reply.ts";
import {
  formatBody,
  formatOperation,
  formatTimelineLine,
} from "../../../testing/explain/evidence_lines.ts";
import {
  isInternal,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import { createSubject } from "../../../testing/explain/messages/subject.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";
import { plural } from "../../../util/plural.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { findUnanswered, type Unanswered } from "../../runner/unanswered.ts";
import { findLockWaits, hasIgnoredNode } from "../analysis/stuck.ts";
import { stacksLines } from "../words/thread_lines.ts";

/**
 * Describes the first unanswered request that no fault explains, with its
 * messages and the node's stacks. Returns no lines if there is none.
 */
export function hangLines(result: TestResult): string[] {
  const { history, stacks = [] } = result;
  if (hasIgnoredNode(result)) return [];
  // Final requests follow a recovery period. If a thread still waits for a lock
  // after that, an earlier fault is no excuse.
  const hasRecovered = history.some(({ final }) => final);
  for (const unanswered of findUnanswered(result)) {
    const [first] = unanswered.entries;
    if (first === undefined) continue;
    const staysLocked = hasRecovered &&
      findLockWaits(result, first.node) !== undefined;
    if (unanswered.isExcused && !staysLocked) continue;
    const nodeStacks = stacks.find(({ node }) => node === first.node);
    const threadLines = nodeStacks
      ? stacksLines(nodeStacks, result.looping)
      : [];
    return [
      describeHang(first, unanswered),
      ...messageLines(first, result),
      ...threadLines,
    ];
  }
  return [];
}

/** Returns the first sentence of the hint. */
function describeHang(
  first: HistoryEntry,
  { entries, isStuck }: Unanswered,
): string {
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
