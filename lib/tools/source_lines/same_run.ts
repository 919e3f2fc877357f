/** Compares a failed run with its repeat. */
import type { SentMessage } from "../runner/network.ts";
import type { TestResult } from "../runner/result.ts";
import { groupBy } from "../../util/group_by.ts";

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
  const [ours, theirs] = [first, second].map(({ setUp = [], messages }) =>
    setUp.concat(messages)
  ) as [SentMessage[], SentMessage[]];
  if (ours.length !== theirs.length) return undefined;
  const bySender = groupBy([...theirs.keys()].reverse(), (m) => theirs[m]!.src);
  const numbers = ours.map(({ src }) => bySender.get(src)?.pop() ?? -1);
  // The network numbers all messages, and that id comes first.
  const contentOf = ({ line, lost }: SentMessage) =>
    lost + line.slice(line.indexOf('"src"')).replace(IDS, "");
  return numbers.every((m, i) =>
      m !== -1 && contentOf(ours[i]!) === contentOf(theirs[m]!)
    )
    ? numbers
    : undefined;
}
