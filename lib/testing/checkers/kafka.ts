/**
 * The checker for Kafka-style logs: clients append messages, poll them, and
 * commit offsets.
 */
import { canonical } from "../../util/canonical.ts";
import { addToGroup, groupBy } from "../../util/group_by.ts";
import {
  keyProblem,
  type Problem,
  problem,
  splitByShape,
  toFindings,
  undecided,
} from "./finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "./history.ts";
import { processOf } from "./incarnations.ts";
import { checkCommittedOffsets } from "./kafka/committed_offsets.ts";
import { findLostMessages } from "./kafka/lost_messages.ts";
import { ObservedLogs, type PollStart } from "./kafka/observed_logs.ts";
import {
  type Batch,
  describeOperation,
  hasValidResult,
  isListing,
  isPoll,
  isSend,
  offsetAfter,
  type Poll,
  recordsOf,
  type Send,
  splitIntoBatches,
  type ValidOperation,
} from "./kafka/operations.ts";
import type { LogCheckName } from "./check_name.ts";

/**
 * Checks the logs of Maelstrom's workload `kafka`: one log for each key, with a
 * message at each offset.
 *
 * - `shape`: replies have the right fields.
 * - `unrequested`: replies have no keys that were not requested. Maelstrom doesn't
 *   check this.
 * - `offsets`: an offset always has the same message.
 * - `duplicates`: a message that was sent once has one offset.
 * - `unsent`: polls return only messages that were sent to that key before, and
 *   whose send did not fail.
 * - `order`: the offsets in a poll increase, and start at the requested one or
 *   later. The offsets of successive sends to a log on one node increase, too, until
 *   the node restarts.
 * - `skipped`: a poll omits no known message between the requested offset and the
 *   last offset returned. A client that resumed from there would never see it.
 * - `lost`: the final polls of each node return all confirmed messages. Final
 *   polls are repeated until they return no more messages.
 * - `committed`: a node reports only offsets that a client has tried to commit. An
 *   offset of 0 or less needs no commit. Until a node restarts, it never reports a
 *   lower offset than it has already confirmed or reported. At the end, all nodes
 *   report the same offsets, and these are at least as high as every confirmed commit.
 *
 * Promise: A log has increasing offsets, with one sent message at each, and
 * polls skip and lose none.
 * Source: docs/reference/requests.md#kafka
 *
 * Promise: In the simulator, committed offsets never decrease, and reach all
 * nodes.
 * Source: docs/nodes/testing.md#checks
 *
 * @param history Operations with these fields:
 *   - `send`: `key` is the log, `value` is the message, and `result` is its offset.
 *   - `poll`: `value` maps logs to offsets, and `result` maps them to lists of
 *     `[offset, message]`.
 *   - `commit`: `value` maps logs to offsets.
 *   - `committed`: `value` lists the logs, and `result` maps them to offsets.
 */
export function checkLogs(history: readonly HistoryEntry[]): Finding[] {
  return checkLogsWith(history, { pollStart: ({ requested }) => requested });
}

/** The options of {@linkcode checkLogsWith}. */
export interface LogCheckOptions {
  /** Chooses the offset at which the `skipped` check starts to look for gaps in a poll. */
  pollStart: PollStart;
  /** The checks that don't run. */
  without?: readonly LogCheckName[];
}

/** Like {@linkcode checkLogs}, but for a more lenient set of rules. */
export function checkLogsWith(
  history: readonly HistoryEntry[],
  { pollStart, without = [] }: LogCheckOptions,
): Finding[] {
  const { ok: successful, malformed } = splitByShape(
    history,
    hasValidResult,
    describeOperation,
  );
  const batches = successful.filter(isPoll).flatMap(splitIntoBatches);
  const sends = successful.filter(isSend);
  const logs = new ObservedLogs(history, successful);
  const passText = `${successful.length} operations`;
  const ifWanted = (check: LogCheckName, getFindings: () => Finding[]) =>
    without.includes(check) ? [] : getFindings();
  const run = (check: LogCheckName, findProblems: () => Iterable<Problem>) =>
    ifWanted(check, () => toFindings(check, [...findProblems()], passText));
  return [
    run("shape", () => malformed),
    run("unrequested", () => findUnrequestedKeys(successful)),
    run("offsets", () => logs.conflicts),
    run("duplicates", () => logs.duplicates),
    run("unsent", () => logs.findUnsent(batches)),
    run("order", () => [...checkPollOrder(batches), ...checkSendOrder(sends)]),
    run("skipped", () => logs.findSkipped(batches, pollStart)),
    ifWanted("lost", () => checkNothingLost(history, successful, passText)),
    run("committed", () => checkCommittedOffsets(history, successful)),
  ].flat();
}

/** Runs the `lost` check, which is inconclusive if no log was polled to its end. */
function checkNothingLost(
  history: readonly HistoryEntry[],
  successful: readonly ValidOperation[],
  passText: string,
): Finding[] {
  const losses = findLostMessages(history, successful);
  const isConclusive = losses !== undefined;
  if (isConclusive) return toFindings("lost", losses, passText);
  const text = "no node answered its final polls until there was nothing more";
  return [undecided("lost", text, "no-final-read")];
}

/**
 * Returns the lag of each successful poll during the load, in ms. The lag is the
 * age of the oldest confirmed message after the last one returned, or 0 if the poll
 * was up to date.
 *
 * @param history A history for {@linkcode checkLogs}.
 */
export function measurePollLags(history: readonly HistoryEntry[]): number[] {
  const { ok: successful } = splitByShape(
    history,
    hasValidResult,
    describeOperation,
  );
  const sendsByLog = groupBy(successful.filter(isSend), ({ key }) => key);
  const polls = successful.filter(isPoll).filter(({ final, probe }) =>
    !final && !probe
  );
  return polls.map((poll) => measureLag(poll, sendsByLog));
}

/** Returns the age in ms of the oldest confirmed message beyond a poll's result, or 0. */
function measureLag(
  poll: Poll,
  sendsByLog: ReadonlyMap<string, readonly Send[]>,
): number {
  // Starting from the poll's request time excludes the sends that were confirmed later.
  let missedSinceMs = poll.invokedAt;
  for (const [key, requested] of Object.entries(poll.value)) {
    const [lastOffset] = recordsOf(poll, key).at(-1) ?? [];
    for (const { result: offset, completedAt } of sendsByLog.get(key) ?? []) {
      const isBeyondResult = lastOffset === undefined || offset > lastOffset;
      const isMissed = offset >= requested && isBeyondResult;
      if (isMissed) missedSinceMs = Math.min(missedSinceMs, completedAt);
    }
  }
  return poll.invokedAt - missedSinceMs;
}

/** Finds replies that mention a log for which the client didn't ask. */
function* findUnrequestedKeys(
  successful: readonly ValidOperation[],
): Generator<Problem> {
  for (const entry of successful) {
    if (!isPoll(entry) && !isListing(entry)) continue;
    const requested = isPoll(entry) ? Object.keys(entry.value) : entry.value;
    const requestedKeys = new Set(requested);
    const extraKey = Object.keys(entry.result).find((key) =>
      !requestedKeys.has(key)
    );
    if (extraKey === undefined) continue;
    const type = requestTypeOf(entry);
    const keys = requested.map((key) => `"${key}"`).join(", ") || "none";
    const text =
      `${entry.node}'s reply to operation ${entry.index}, ${type}, has key "${extraKey}", but the requested keys are: ${keys}`;
    yield problem("malformed-result", [entry], text, { keys: [extraKey] });
  }
}

/**
 * Checks that each batch starts at or after the requested offset, and that its
 * offsets increase. A batch is the part of a poll's result for one log.
 */
function* checkPollOrder(batches: readonly Batch[]): Generator<Problem> {
  for (const { poll, key, records } of batches) {
    // An unrequested log has no start offset. The `unrequested` check reports it.
    let minOffset = poll.value[key] ?? 0;
    for (const [offset] of records) {
      if (offset < minOffset) {
        const subject = describeOperation(poll);
        const text =
          `${subject} has offset ${offset} of key "${key}" where it is to be ${minOffset} or more`;
        yield keyProblem("wrong-order", [poll], text, key, [offset]);
      }
      minOffset = offsetAfter(offset);
    }
  }
}

/**
 * Checks that a node gives increasing offsets to successive sends to a log,
 * until it restarts.
 */
function* checkSendOrder(sends: readonly Send[]): Generator<Problem> {
  const earlierSends = new Map<string, Send[]>();
  for (const send of sends) {
    // If the node restarted during the send, either process may have replied.
    if (send.incarnation === undefined) continue;
    const { key, result: offset } = send;
    const processAndLog = `${processOf(send)} ${canonical(key)}`;
    const conflicting = earlierSends.get(processAndLog)
      ?.find((earlier) => isOutOfOrder(earlier, send));
    addToGroup(earlierSends, processAndLog, send);
    if (conflicting === undefined) continue;
    const subject = describeOperation(send);
    const text =
      `${subject} got offset ${offset} of key "${key}", after operation ${conflicting.index} had got ${conflicting.result} there`;
    const values = [offset, conflicting.result];
    yield keyProblem("wrong-order", [send, conflicting], text, key, values);
  }
}

/** Whether `send` began after `earlier` had completed, yet got no higher offset. */
function isOutOfOrder(earlier: Send, send: Send): boolean {
  return earlier.completedAt < send.invokedAt && earlier.result >= send.result;
}
