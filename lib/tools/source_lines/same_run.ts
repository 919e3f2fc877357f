/**
 * Checks whether the repeat of a failed run had the same messages. Only then do
 * the stacks from the repeat apply to the failed run.
 */
import { groupBy } from "../../util/group_by.ts";
import type { SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";

/** Matches the fields of a body that have a message id. */
const IDS = /"(msg_id|in_reply_to)": ?\d+/g;

/**
 * Compares two runs. They are the same if everybody sent the same messages in the same
 * order, and the same ones were lost. Their times may differ, and so may their ids:
 * Gyre's library starts at a random `msg_id`, and an observer changes a runtime's random numbers.
 *
 * @returns For each message of the first run, its number in the second; `undefined` if the runs differ.
 */
export function matchMessages(
  first: TestResult,
  second: TestResult,
): number[] | undefined {
  const firstMessages = allMessages(first);
  const secondMessages = allMessages(second).map((message, m) => ({
    message,
    m,
  }));
  if (firstMessages.length !== secondMessages.length) return undefined;
  // Each sender's messages are reversed, so that `pop` returns its earliest
  // one.
  const unmatched = groupBy(
    secondMessages.reverse(),
    ({ message }) => message.src,
  );
  const numbers: number[] = [];
  for (const message of firstMessages) {
    const next = unmatched.get(message.src)?.pop();
    if (!next || !isSameMessage(message, next.message)) return undefined;
    numbers.push(next.m);
  }
  return numbers;
}

function allMessages({ setUp = [], messages }: TestResult): SentMessage[] {
  return setUp.concat(messages);
}

function isSameMessage(a: SentMessage, b: SentMessage): boolean {
  return a.lost === b.lost && withoutIds(a.line) === withoutIds(b.line);
}

function withoutIds(line: string): string {
  // The network numbers all messages, and puts that id before `src`.
  return line.slice(line.indexOf('"src"')).replace(IDS, "");
}
