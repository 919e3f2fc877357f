/**
 * Checks polls from the viewpoint of Maelstrom's Kafka clients, which treat a poll
 * and the subsequent commit as a single operation.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import { isNonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import { keyProblem, type Problem, problem, toFindings } from "../finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "../history.ts";
import {
  type Commit,
  isCommit,
  isPoll,
  isSend,
  type Offset,
  type Poll,
  polledOffsets,
  type Send,
  splitIntoBatches,
  trustSuccessful,
} from "./operations.ts";

/** A poll to which the node replied with a result. */
interface AnsweredPoll {
  poll: Poll;
  /** The commit that followed the poll, if it was refused or its outcome is unknown. */
  failedCommit: Commit | undefined;
}

/**
 * The state of a client that is reading a log. It is tracked only while the client's
 * successful polls keep returning messages.
 */
interface Consumer {
  /** The first failed commit that made the client discard polled messages. */
  firstFailedCommit: Commit | undefined;
}

/**
 * Checks that clients got all messages. If a commit fails, the client treats the
 * preceding poll as failed too, and discards its messages.
 *
 * - `unseen`: every acknowledged message is returned by a successful poll.
 * - `refused-commit`: no client skips the messages of a failed poll.
 *
 * Promise: Each acknowledged message reaches a client, in a poll whose commit
 * succeeds.
 * Source: docs/reference/requests.md#kafka
 */
export function checkPolls(history: readonly HistoryEntry[]): Finding[] {
  const polls = collectAnsweredPolls(history);
  const passText = `${polls.length} polls`;
  return [
    ...toFindings("refused-commit", findFirstSkip(polls), passText),
    ...toFindings("unseen", findUnseen(history, polls), passText),
  ];
}

function collectAnsweredPolls(
  history: readonly HistoryEntry[],
): AnsweredPoll[] {
  const failedCommits = history.filter(isCommit).filter((commit) =>
    !hasOkReply(commit)
  );
  const failedCommitsByPollIndex = new Map(
    failedCommits.map((commit) => [commit.follows, commit]),
  );
  return trustSuccessful(history).filter(isPoll).map((poll) => ({
    poll,
    failedCommit: failedCommitsByPollIndex.get(poll.index),
  }));
}

function hasOkReply(entry: HistoryEntry): boolean {
  return entry.status === "ok";
}

/**
 * Finds the first failed poll between two successful polls by the same client of the
 * same log. For example, if three polls return offsets 0, 1 and 2, and the second
 * poll's commit fails, the client appears to jump from 0 to 2. All three polls must
 * return messages, and no successful poll between them may be empty.
 *
 * @returns At most one problem.
 */
function findFirstSkip(polls: readonly AnsweredPoll[]): Problem[] {
  /** Keyed by client process and log. */
  const consumers = new Map<string, Consumer>();
  for (const { poll, failedCommit } of polls) {
    for (const { key, records } of splitIntoBatches(poll)) {
      const id = `${poll.process} ${key}`;
      // A client that starts over gets any discarded messages again.
      const readsFromStart = (poll.value[key] ?? 0) === 0;
      if (readsFromStart) consumers.delete(id);
      const consumer = consumers.get(id);
      const hasMessages = records.length > 0;
      if (failedCommit) {
        if (consumer && hasMessages) {
          // The second of the three polls: the client discards these messages.
          consumer.firstFailedCommit ??= failedCommit;
        }
        continue;
      }
      if (!hasMessages) {
        consumers.delete(id);
      } else if (consumer === undefined) {
        // The first poll: the client now has a position from which it can jump.
        consumers.set(id, { firstFailedCommit: undefined });
      } else if (consumer.firstFailedCommit) {
        // The third poll: the client continues after the discarded messages.
        return [skipProblem(consumer.firstFailedCommit, poll, key)];
      }
    }
  }
  return [];
}

function skipProblem(commit: Commit, poll: Poll, key: string): Problem {
  const text =
    `${commit.node} refused operation ${commit.index}, "commit_offsets", with error ${commit.error}. ` +
    `That fails the poll before it, so the client skips those messages of key "${key}" in operation ${poll.index}`;
  return problem("unavailable", [commit, poll], text, { keys: [key] });
}

/** Returns one problem for all acknowledged messages that no successful poll returned. */
function findUnseen(
  history: readonly HistoryEntry[],
  polls: readonly AnsweredPoll[],
): Problem[] {
  const unseen = findUnpolledSends(history, polls);
  if (!isNonEmpty(unseen)) return [];
  const [example] = unseen;
  const { key, value } = example;
  const count = plural(unseen.length, "acknowledged message");
  const unseenSummary = `${count}, for example ${value} of key "${key}"`;
  const { entries, text } = explainUnseen(
    example,
    unseenSummary,
    history,
    polls,
  );
  return [keyProblem("missing-values", entries, text, key, [value])];
}

/**
 * Explains why no client saw the `example` message, and returns the operations that
 * serve as evidence.
 *
 * @param unseenSummary A phrase such as "3 acknowledged messages, for example …".
 */
function explainUnseen(
  example: Send,
  unseenSummary: string,
  history: readonly HistoryEntry[],
  polls: readonly AnsweredPoll[],
): { entries: HistoryEntry[]; text: string } {
  const failedFinalEntry = history.findLast((entry) =>
    entry.final && !hasOkReply(entry)
  );
  if (failedFinalEntry) {
    const cause = describeFailure(failedFinalEntry);
    const text = `no successful poll returned ${unseenSummary}. ${cause}`;
    return { entries: [failedFinalEntry, example], text };
  }
  const { key, result: offset } = example;
  const fact = `no poll returned ${unseenSummary}, at offset ${offset}`;
  const lastAnswered = polls.findLast(({ poll }) =>
    Object.hasOwn(poll.value, key)
  );
  if (lastAnswered === undefined) {
    return { entries: [example], text: `${fact}. No poll asked for that key` };
  }
  const text = `${fact}. ${describeLastPoll(lastAnswered.poll, key)}`;
  return { entries: [example, lastAnswered.poll], text };
}

function findUnpolledSends(
  history: readonly HistoryEntry[],
  polls: readonly AnsweredPoll[],
): Send[] {
  const offsetsByLog = new Map<string, Set<Offset>>();
  for (const { poll, failedCommit } of polls) {
    if (failedCommit) continue;
    for (const { key, records } of splitIntoBatches(poll)) {
      if (records.length === 0) continue;
      const offsets = getOrInsert(offsetsByLog, key, () => new Set());
      for (const [offset] of records) offsets.add(offset);
    }
  }
  const acknowledged = trustSuccessful(history).filter(isSend);
  return acknowledged.filter(({ key, result: offset }) =>
    !offsetsByLog.get(key)?.has(offset)
  );
}

function describeFailure(failedFinalEntry: HistoryEntry): string {
  const type = requestTypeOf(failedFinalEntry);
  const reply = failedFinalEntry.error === undefined
    ? "no reply"
    : `"${failedFinalEntry.error}"`;
  return `Among the last polls and their commits, operation ${failedFinalEntry.index}, "${type}", got ${reply}`;
}

function describeLastPoll(poll: Poll, key: string): string {
  const requested = poll.value[key];
  const returned = describeOffsets(polledOffsets(poll, key));
  return `The last poll of that key, operation ${poll.index}, asked ${poll.node} for offset ${requested} and got ${returned}`;
}

function describeOffsets(offsets: readonly Offset[]): string {
  if (offsets.length === 0) return "nothing";
  if (offsets.length === 1) return `offset ${offsets[0]}`;
  return `offsets ${offsets[0]} to ${offsets.at(-1)}`;
}
