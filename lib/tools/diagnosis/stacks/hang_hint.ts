/** The hint on requests that a node never answered, although the test is valid. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { type Unanswered, unansweredOf } from "../../runner/unanswered.ts";
import { plural } from "../../../util/plural.ts";
import { hasIgnoredNode, lockWaitsOf } from "../analysis/stuck.ts";
import { explainMissingReply } from "../../../testing/explain/detectors/missing_reply.ts";
import { isInternal } from "../../../testing/explain/messages/message.ts";
import { createSubject } from "../../../testing/explain/messages/subject.ts";
import {
  formatBody,
  formatOperation,
  formatTimelineLine,
} from "../../../testing/explain/evidence_lines.ts";
import { formatValue } from "../../../testing/explain/phrases.ts";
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
  const found = unansweredOf(result).find((one) =>
    !one.isExcused ||
    hasRecovered && lockWaitsOf(result, one.entries[0]!.node)
  );
  if (found === undefined) return [];
  const own = stacks.find(({ node }) => node === found.entries[0]!.node);
  return [
    headingOf(found),
    ...messageLines(found.entries[0]!, result),
    ...own ? stacksLines(own, result.looping) : [],
  ];
}

function headingOf({ entries, isStuck }: Unanswered): string {
  const { node, index, request } = entries[0]!;
  const type = formatValue(request!.type);
  const later = entries.length - 1;
  if (isStuck) {
    const since = later === 0
      ? `its last ${type} request, operation ${index},`
      : `its last ${later + 1} ${type} requests, from operation ${index} on,`;
    return `${node} may be stuck, as it left ${since} unanswered:`;
  }
  const others = later === 0 ? "" : ` and ${plural(later, "later one")}`;
  return `${node} left a request${others} unanswered, although no fault disturbed it:`;
}

/** Shows a request, and the RPC at which it got stuck. */
function messageLines(entry: HistoryEntry, result: TestResult): string[] {
  const subject = { ...createSubject(tableOf(result)), operations: [entry] };
  const messages = explainMissingReply(subject)?.messages.filter(isInternal) ??
    [];
  return [
    formatTimelineLine(entry.invokedAt, formatOperation(entry)),
    ...messages.map(({ sentMs, src, dest, body, lost }) => {
      const fate = lost === undefined ? "" : `; it was lost (${lost})`;
      return formatTimelineLine(
        sentMs,
        `${src} sent ${formatBody(body)} to ${dest}${fate}`,
      );
    }),
  ];
}
