/** The checker for Kafka-style logs: clients append messages, poll them, and commit offsets. */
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
} from "./kafka/operations.ts";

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
 *   later. The offsets of successive sends to a node increase, too.
 * - `skipped`: a poll omits no known message between the requested offset and its
 *   last one, so that a client that continues from there misses none.
 * - `lost`: the final polls of each node return all confirmed messages. They
 *   continue until no more messages come.
 * - `committed`: a node reports only offsets that a client has committed, or 0. Until
 *   it restarts, it reports none below one that it has confirmed or reported before.
 *   At the end, all nodes report the same offsets, none below a confirmed one.
 *
 * @param history Operations with these fields:
 *   - `send`: the log is `key`, the message `value`, and the offset the result.
 *   - `poll` and `commit`: the offsets are `value`, by log.
 *   - `committed`: the logs are `value`, and their offsets the result.
 */
export function checkLogs(history: readonly HistoryEntry[]): Finding[] {
  return checkLogsFrom(history, ({ requested }) => requested);
}

/**
 * Like {@linkcode checkLogs}, but `pollStart` chooses the offset from which a
 * poll must skip nothing.
 */
export function checkLogsFrom(
  history: readonly HistoryEntry[],
  pollStart: PollStart,
): Finding[] {
  const { ok, malformed } = splitByShape(
    history,
    hasValidResult,
    describeOperation,
  );
  const batches = ok.filter(isPoll).flatMap(splitIntoBatches);
  const sends = ok.filter(isSend);
  const logs = new ObservedLogs(history, ok);
  const report = (check: string, problems: Iterable<Problem>) =>
    toFindings(check, [...problems], `${ok.length} operations`);
  const lost = findLostMessages(history, ok);
  const unfinished =
    "no node answered its final polls until there was nothing more";
  return [
    report("shape", malformed),
    report("unrequested", findUnrequestedKeys(ok)),
    report("offsets", logs.conflicts),
    report("duplicates", logs.duplicates),
    report("unsent", logs.findUnsent(batches)),
    report("order", [...checkPollOrder(batches), ...checkSendOrder(sends)]),
    report("skipped", logs.findSkipped(batches, pollStart)),
    lost
      ? report("lost", lost)
      : undecided("lost", unfinished, "no-final-read"),
    report("committed", checkCommittedOffsets(history, ok)),
  ].flat();
}

/**
 * Returns how far each poll lags behind, in ms: the age of the oldest confirmed
 * message beyond those that it returned, or 0 if there is none.
 *
 * @param history A history for {@linkcode checkLogs}.
 */
export function pollsBehind(history: readonly HistoryEntry[]): number[] {
  const { ok } = splitByShape(history, hasValidResult, describeOperation);
  const sendsByLog = groupBy(ok.filter(isSend), ({ key }) => key);
  const polls = ok.filter(isPoll).filter(({ final, probe }) =>
    !final && !probe
  );
  return polls.map((poll) => measureLag(poll, sendsByLog));
}

/** Returns the age in ms of the oldest confirmed message beyond a poll's result, or 0. */
function measureLag(
  poll: Poll,
  sendsByLog: ReadonlyMap<string, readonly Send[]>,
): number {
  let oldestMissedAt = poll.invokedAt;
  for (const [key, requested] of Object.entries(poll.value)) {
    const lastRecord = recordsOf(poll, key).at(-1);
    const lastOffset = lastRecord ? lastRecord[0] : -Infinity;
    for (const { result: offset, completedAt } of sendsByLog.get(key) ?? []) {
      const isMissed = offset >= requested && offset > lastOffset;
      if (isMissed) oldestMissedAt = Math.min(oldestMissedAt, completedAt);
    }
  }
  return poll.invokedAt - oldestMissedAt;
}

/** Finds replies that mention a log for which the client didn't ask. */
function* findUnrequestedKeys(ok: readonly HistoryEntry[]): Generator<Problem> {
  for (const entry of ok) {
    if (!isPoll(entry) && !isListing(entry)) continue;
    const requested = isPoll(entry) ? Object.keys(entry.value) : entry.value;
    const extra = Object.keys(entry.result).find((key) =>
      !requested.includes(key)
    );
    if (extra === undefined) continue;
    const type = requestTypeOf(entry);
    const keys = requested.map((key) => `"${key}"`).join(", ") || "none";
    const text =
      `${entry.node}'s reply to operation ${entry.index}, ${type}, has key "${extra}", but the requested keys are: ${keys}`;
    yield problem("malformed-result", [entry], text, { keys: [extra] });
  }
}

/** Checks that the offsets of a batch increase, from the requested one on. */
function* checkPollOrder(batches: readonly Batch[]): Generator<Problem> {
  for (const { poll, key, records } of batches) {
    let least = poll.value[key] ?? 0;
    for (const [offset] of records) {
      if (offset < least) {
        const subject = describeOperation(poll);
        const text =
          `${subject} has offset ${offset} of key "${key}" where it is to be ${least} or more`;
        yield keyProblem("wrong-order", [poll], text, key, [offset]);
      }
      least = offsetAfter(offset);
    }
  }
}

/** Checks that a node gives increasing offsets to successive sends to a log, until it restarts. */
function* checkSendOrder(sends: readonly Send[]): Generator<Problem> {
  const earlier = new Map<string, Send[]>();
  for (const send of sends) {
    const { key, result: offset, incarnation, invokedAt } = send;
    if (incarnation === undefined) continue;
    const processAndLog = `${processOf(send)} ${canonical(key)}`;
    const before = earlier.get(processAndLog)?.find(({ completedAt, result }) =>
      completedAt < invokedAt && result >= offset
    );
    addToGroup(earlier, processAndLog, send);
    if (before === undefined) continue;
    const subject = describeOperation(send);
    const text =
      `${subject} got offset ${offset} of key "${key}", after operation ${before.index} had got ${before.result} there`;
    const values = [offset, before.result];
    yield keyProblem("wrong-order", [send, before], text, key, values);
  }
}
