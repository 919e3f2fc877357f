/** Checks that the polls at the end of a run return every confirmed message, on every node. */
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import { keyProblem, type Problem } from "../finding.ts";
import type { HistoryEntry } from "../history.ts";
import {
  isPoll,
  isSend,
  type Offset,
  type Poll,
  polledOffsets,
  recordsOf,
  type Send,
} from "./operations.ts";

/** One node's final polls of one log. Each continues where the one before it ended. */
interface Scan {
  /** The offset that the first poll requested. */
  from: Offset;
  /** The offsets that the polls returned. */
  offsets: Set<Offset>;
  lastPoll: Poll;
}

/**
 * Finds the confirmed messages that a node's final polls lack.
 *
 * @param ok The operations of the history that have a valid result.
 * @returns `undefined` if messages were confirmed, but none of their logs was polled to its end.
 */
export function findLostMessages(
  history: readonly HistoryEntry[],
  ok: readonly HistoryEntry[],
): Problem[] | undefined {
  // Probes test whether a node has recovered. The final polls skip their logs.
  const sends = ok.filter(isSend).filter(({ probe }) => !probe);
  const sendsByLog = groupBy(sends, ({ key }) => key);
  const finalPolls = history.filter(isPoll).filter(({ final }) => final);
  const answered = new Set(ok);

  const lost: Problem[] = [];
  let isDecided = sends.length === 0;
  for (const polls of groupBy(finalPolls, ({ node }) => node).values()) {
    const scans = collectScans(polls, answered);
    for (const [key, confirmed] of sendsByLog) {
      const scan = scans.get(key);
      if (scan === undefined) continue;
      const { from, offsets, lastPoll } = scan;
      const hasReachedEnd = answered.has(lastPoll) && isEmpty(lastPoll);
      if (!hasReachedEnd) continue;
      isDecided = true;
      for (const send of confirmed) {
        const isLost = send.result >= from && !offsets.has(send.result);
        if (isLost) lost.push(reportLoss(send, lastPoll));
      }
    }
  }
  return isDecided ? lost : undefined;
}

/** Combines the final polls of one node, by log. */
function collectScans(
  polls: readonly Poll[],
  answered: ReadonlySet<HistoryEntry>,
): Map<string, Scan> {
  const scans = new Map<string, Scan>();
  for (const poll of polls) {
    for (const [key, from] of Object.entries(poll.value)) {
      const scan = scans.get(key) ??
        { from, offsets: new Set(), lastPoll: poll };
      scans.set(key, scan);
      scan.lastPoll = poll;
      if (!answered.has(poll)) continue;
      for (const offset of polledOffsets(poll, key)) scan.offsets.add(offset);
    }
  }
  return scans;
}

/**
 * Whether a poll returned nothing of any log that it asked for. After any
 * message, there may be more.
 */
function isEmpty(poll: Poll): boolean {
  return Object.keys(poll.value).every((key) =>
    recordsOf(poll, key).length === 0
  );
}

function reportLoss(send: Send, lastPoll: Poll): Problem {
  const { key, value, result, index } = send;
  const message = canonical(value);
  const text =
    `${lastPoll.node}'s final polls lack ${message}, which operation ${index} sent to offset ${result} of key "${key}"`;
  return keyProblem("missing-values", [lastPoll, send], text, key, [value]);
}
