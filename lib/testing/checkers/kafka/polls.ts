/** Checks of logs for clients that poll and commit in one operation, as Maelstrom's do. */
import { isNonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import { keyProblem, type Problem, problem, toFindings } from "../finding.ts";
import { type Finding, type HistoryEntry, requestTypeOf } from "../history.ts";
import {
  isCommit,
  isPoll,
  isSend,
  type Offset,
  type Poll,
  polledOffsets,
  type Send,
  splitIntoBatches,
} from "./operations.ts";

/** A poll that got a reply, and its commit if that did not succeed. */
interface AnsweredPoll {
  poll: Poll;
  failedCommit: HistoryEntry | undefined;
}

/** A client process that reads one log, and whose last successful poll returned messages. */
interface Reader {
  /** The first commit since then whose failure made the client discard messages. */
  firstFailure?: HistoryEntry;
}

/**
 * Checks that clients got all messages. A failed commit fails its poll, so the
 * messages of that poll don't count.
 *
 * - `unseen`: some poll returns each acknowledged message.
 * - `refused-commit`: no client skips the messages of a failed poll.
 */
export function checkPolls(history: readonly HistoryEntry[]): Finding[] {
  const failedCommits = new Map(
    history.filter((entry) => isCommit(entry) && entry.status !== "ok")
      .map((commit) => [commit.follows, commit]),
  );
  const polls = history.filter(isPoll).filter(({ status }) => status === "ok")
    .map((poll) => ({ poll, failedCommit: failedCommits.get(poll.index) }));
  const passText = `${polls.length} polls`;
  return [
    ...toFindings("refused-commit", findSkip(polls), passText),
    ...toFindings("unseen", findUnseen(history, polls), passText),
  ];
}

/**
 * Finds the first failed poll between two successful ones of the same client and log.
 * For example, if they return the offsets 0, 1 and 2, the client seems to jump from 0 to 2.
 */
function findSkip(polls: readonly AnsweredPoll[]): Problem[] {
  /** The readers, by client process and log. */
  const readers = new Map<string, Reader>();
  for (const { poll, failedCommit } of polls) {
    for (const { key, records } of splitIntoBatches(poll)) {
      const id = `${poll.process} ${key}`;
      const startsOver = (poll.value[key] ?? 0) === 0;
      if (startsOver) readers.delete(id);
      const reader = readers.get(id);
      if (failedCommit) {
        if (reader && records.length > 0) reader.firstFailure ??= failedCommit;
        continue;
      }
      if (records.length === 0) {
        readers.delete(id);
      } else if (reader === undefined) {
        readers.set(id, {});
      } else if (reader.firstFailure) {
        return [reportSkip(reader.firstFailure, poll, key)];
      }
    }
  }
  return [];
}

function reportSkip(commit: HistoryEntry, poll: Poll, key: string): Problem {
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
  const messages = `${count}, for example ${value} of key "${key}"`;
  const { entries, text } = explainUnseen(example, messages, history, polls);
  return [keyProblem("missing-values", entries, text, key, [value])];
}

/**
 * Says why no client saw a message, and returns the operations that show it.
 *
 * @param messages The description of all unseen messages.
 */
function explainUnseen(
  example: Send,
  messages: string,
  history: readonly HistoryEntry[],
  polls: readonly AnsweredPoll[],
): { entries: HistoryEntry[]; text: string } {
  const failed = history.findLast(({ final, status }) =>
    final && status !== "ok"
  );
  if (failed) {
    const cause = describeFailure(failed);
    const text = `no successful poll returned ${messages}. ${cause}`;
    return { entries: [failed, example], text };
  }
  const { key, result: offset } = example;
  const fact = `no poll returned ${messages}, at offset ${offset}`;
  const last = polls.findLast(({ poll }) => Object.hasOwn(poll.value, key));
  if (last === undefined) {
    return { entries: [example], text: `${fact}. No poll asked for that key` };
  }
  const text = `${fact}. ${describeLastPoll(last.poll, key)}`;
  return { entries: [example, last.poll], text };
}

function findUnpolledSends(
  history: readonly HistoryEntry[],
  polls: readonly AnsweredPoll[],
): Send[] {
  const polled = new Set<string>();
  for (const { poll, failedCommit } of polls) {
    if (failedCommit) continue;
    for (const { key, records } of splitIntoBatches(poll)) {
      for (const [offset] of records) polled.add(`${offset} ${key}`);
    }
  }
  return history.filter(isSend).filter(({ status, key, result: offset }) =>
    status === "ok" && !polled.has(`${offset} ${key}`)
  );
}

function describeFailure(failed: HistoryEntry): string {
  const type = requestTypeOf(failed);
  const reply = failed.error === undefined ? "no reply" : `"${failed.error}"`;
  return `Among the last polls and their commits, operation ${failed.index}, "${type}", got ${reply}`;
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
