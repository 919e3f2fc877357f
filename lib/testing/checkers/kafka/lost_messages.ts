/**
 * Checks that the polls at the end of a run return every confirmed message, on
 * every node.
 */
import { canonical } from "../../../util/canonical.ts";
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { groupBy } from "../../../util/group_by.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import {
  isPoll,
  isPollRequest,
  isSend,
  type Offset,
  type Poll,
  polledOffsets,
  type PollRequest,
  recordsOf,
  type Send,
  type ValidOperation,
} from "./operations.ts";

/** One node's final polls of one log. Each poll resumes where the previous poll ended. */
interface Scan {
  /** The offset that the first poll requested. */
  startOffset: Offset;
  /** The offsets that the polls returned. */
  offsets: Set<Offset>;
  /** The latest poll, which may have failed. */
  lastPoll: PollRequest;
}

/**
 * Finds confirmed messages that are missing from a node's final polls. A log is
 * checked only if the node's polls reached its end, and only from the offset at which
 * they started.
 *
 * @param history All operations. A log whose last poll failed is not checked.
 * @returns A problem for each lost message and node, or `undefined` if the check is
 *   inconclusive because some logs have confirmed messages, but none of those logs
 *   was polled to its end.
 */
export function findLostMessages(
  history: readonly HistoryEntry[],
  successful: readonly ValidOperation[],
): Problem[] | undefined {
  // Probe sends only test whether a node has recovered. They go to logs that the
  // final polls don't read.
  const sends = successful.filter(isSend).filter(({ probe }) => !probe);
  const sendsByLog = groupBy(sends, ({ key }) => key);
  const finalPolls = history.filter(isPollRequest).filter(({ final }) => final);
  const successfulPolls = new Set<PollRequest>(successful.filter(isPoll));
  const isSuccessful = (poll: PollRequest): poll is Poll =>
    successfulPolls.has(poll);

  const lost: Problem[] = [];
  // Without confirmed messages, nothing can be lost, so no polls are needed.
  let isConclusive = sends.length === 0;
  for (const polls of groupBy(finalPolls, ({ node }) => node).values()) {
    const scans = collectScans(polls, isSuccessful);
    for (const [key, confirmedSends] of sendsByLog) {
      const scan = scans.get(key);
      if (scan === undefined) continue;
      const { startOffset, offsets, lastPoll } = scan;
      const hasReachedEnd = isSuccessful(lastPoll) &&
        returnedNoMessages(lastPoll);
      if (!hasReachedEnd) continue;
      isConclusive = true;
      for (const send of confirmedSends) {
        const sentOffset = send.result;
        const isLost = sentOffset >= startOffset && !offsets.has(sentOffset);
        if (isLost) lost.push(lossProblem(send, lastPoll));
      }
    }
  }
  return isConclusive ? lost : undefined;
}

/** Combines the final polls of one node into a scan for each log. */
function collectScans(
  polls: readonly PollRequest[],
  isSuccessful: (poll: PollRequest) => poll is Poll,
): Map<string, Scan> {
  const scans = new Map<string, Scan>();
  for (const poll of polls) {
    for (const [key, requestedOffset] of Object.entries(poll.value)) {
      const scan = getOrInsert(scans, key, () => ({
        startOffset: requestedOffset,
        offsets: new Set<Offset>(),
        lastPoll: poll,
      }));
      scan.lastPoll = poll;
      if (!isSuccessful(poll)) continue;
      for (const offset of polledOffsets(poll, key)) scan.offsets.add(offset);
    }
  }
  return scans;
}

/**
 * Whether a poll returned no messages for any requested log. Nodes may limit the
 * size of a reply, so only an empty reply shows that the end has been reached.
 */
function returnedNoMessages(poll: Poll): boolean {
  return Object.keys(poll.value).every((key) =>
    recordsOf(poll, key).length === 0
  );
}

function lossProblem(send: Send, lastPoll: PollRequest): Problem {
  const { key, value, result: offset, index } = send;
  const message = canonical(value);
  const text =
    `${lastPoll.node}'s final polls lack ${message}, which operation ${index} sent to offset ${offset} of key "${key}"`;
  return keyProblem("missing-values", [lastPoll, send], text, key, [value]);
}
