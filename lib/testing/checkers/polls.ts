/** Checks of logs for clients that poll and commit in one operation, as Maelstrom's do. */
import { plural } from "../../util/plural.ts";
import { finding, type Problem, problem } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

/** By key: the offsets and messages that a poll returned. */
type Polled = Record<string, [offset: number, message: unknown][] | null>;

/** A poll that got a reply, and its commit if that did not succeed. */
interface Poll {
  poll: HistoryEntry;
  failed: HistoryEntry | undefined;
}

/**
 * Checks that clients got all messages. A failed commit fails its poll, so the
 * messages of that poll don't count.
 *
 * - `unseen`: some poll returns each acknowledged message.
 * - `refused-commit`: no client skips the messages of a failed poll.
 */
export function checkPolls(history: readonly HistoryEntry[]): Finding[] {
  const failures = new Map(
    history.filter(({ f, status }) => f === "commit" && status !== "ok")
      .map((commit) => [commit.follows, commit]),
  );
  const polls = history
    .filter(({ f, status }) => f === "poll" && status === "ok")
    .map((poll) => ({ poll, failed: failures.get(poll.index) }));
  return [
    ...finding("refused-commit", skips(polls), `${polls.length} polls`),
    ...finding("unseen", unseen(history, polls), `${polls.length} polls`),
  ];
}

/** Finds the first client that continues after a failed poll, between two polls that returned messages of that log. */
function skips(polls: readonly Poll[]): Problem[] {
  /** By process and key, if its last successful poll returned messages: the first failed commit since. */
  const readers = new Map<string, HistoryEntry | undefined>();
  for (const { poll, failed } of polls) {
    for (const [key, messages] of Object.entries(poll.result as Polled)) {
      const reader = `${poll.process} ${key}`;
      const isNew = !(poll.value as Record<string, unknown>)[key];
      if (isNew || !failed && !messages?.length) readers.delete(reader);
      if (!messages?.length) continue;
      const refused = readers.get(reader);
      if (refused && !failed) {
        const text =
          `${refused.node} refused operation ${refused.index}, "commit_offsets", with error ${refused.error}. That fails the poll before it, so the client skips those messages of key "${key}" in operation ${poll.index}`;
        return [problem("unavailable", [refused, poll], text, { keys: [key] })];
      }
      if (!failed || readers.has(reader)) {
        readers.set(reader, refused ?? failed);
      }
    }
  }
  return [];
}

function unseen(
  history: readonly HistoryEntry[],
  polls: readonly Poll[],
): Problem[] {
  const polled = new Set<string>();
  for (const { poll, failed } of polls) {
    if (failed) continue;
    for (const [key, messages] of Object.entries(poll.result as Polled)) {
      for (const [offset] of messages ?? []) polled.add(`${offset} ${key}`);
    }
  }
  const sends = history.filter(({ f, status, key, result }) =>
    f === "send" && status === "ok" && !polled.has(`${result} ${key}`)
  );
  const [first] = sends;
  if (first === undefined) return [];
  const count = plural(sends.length, "acknowledged message");
  const what = `${count}, for example ${first.value} of key "${first.key}"`;
  const facts = { keys: [first.key], values: [first.value] };
  const failed = history.findLast(({ final, status }) =>
    final && status !== "ok"
  );
  if (failed === undefined) {
    const last = polls.findLast(({ poll }) =>
      Object.hasOwn(poll.value as object, first.key as string)
    )?.poll;
    const text = `no poll returned ${what}, at offset ${first.result}. ${
      last ? pollText(last, first.key as string) : "No poll asked for that key"
    }`;
    return [
      problem("missing-values", last ? [first, last] : [first], text, facts),
    ];
  }
  const { index, request, error } = failed;
  const text =
    `no successful poll returned ${what}. Among the last polls and their commits, operation ${index}, "${
      request!.type
    }", got ${error === undefined ? "no reply" : `"${error}"`}`;
  return [problem("missing-values", [failed, first], text, facts)];
}

/** Describes what the last poll of a log asked for, and what it got. */
function pollText(
  { index, node, value, result }: HistoryEntry,
  key: string,
): string {
  const offsets = ((result as Polled)[key] ?? []).map(([offset]) => offset);
  const got = offsets.length === 0
    ? "nothing"
    : offsets.length === 1
    ? `offset ${offsets[0]}`
    : `offsets ${offsets[0]} to ${offsets.at(-1)}`;
  const from = (value as Record<string, unknown>)[key];
  return `The last poll of that key, operation ${index}, asked ${node} for offset ${from} and got ${got}`;
}
