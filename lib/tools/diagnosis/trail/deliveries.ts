/**
 * Counts the peers' messages to a node with a wrong sum: those that never
 * arrived, and those that arrived more than once. A counter that passes on its
 * additions loses the first kind, and may count the second kind twice.
 */
import { deltaOf } from "../../../testing/checkers/counter_sums.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import {
  hasArrived,
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import {
  hasData,
  toExactContentKey,
} from "../../../testing/causes/messages/relevance.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../../util/non_empty.ts";
import { preferRequests } from "./prefer_requests.ts";

/** A message and its resent copies, in the order of their sending. */
type Copies = NonEmpty<TracedMessage>;

/** The fate of the messages of one type to one node. */
export interface Deliveries {
  /** Any of the messages. */
  sample: TracedMessage;
  /** Whether a message and its resent copies count as one. */
  areCopiesJoined: boolean;
  total: number;
  lost: readonly Copies[];
  repeated: readonly Copies[];
}

/** Counts the most frequent type of message before a wrong sum, if any of them was lost or repeated. */
export function countDeliveries(
  read: HistoryEntry,
  subject: Subject,
): Deliveries | undefined {
  const { problem, table, isTruncated } = subject;
  const reply = table.replyTo(read);
  if (problem.kind !== "wrong-sum" || !reply || isTruncated) return undefined;
  const fromPeers = table.internal.filter((message) =>
    message.m < reply.m && message.dest === read.node &&
    isBetweenNodes(message) && hasData(message)
  );
  const byType = groupBy(
    preferRequests(fromPeers, table),
    ({ body }) => body.type,
  );
  const [sent] = [...byType.values()].sort((a, b) => b.length - a.length);
  if (sent === undefined) return undefined;

  const bySender = [...groupBy(sent, ({ src }) => src).values()];
  const [result, least] = problem.values ?? [];
  const isTooSmall = Number(result) < Number(least);
  if (isTooSmall && bySender.every(endsWithWholeState)) return undefined;
  const areCopiesJoined = bySender.every((messages) =>
    tellsAdditionsApart(messages, subject)
  );
  const groups = areCopiesJoined
    ? bySender.flatMap(groupCopies)
    : sent.map((message): Copies => [message]);
  const lost = groups.filter((copies) => copies.every(isLost));
  const repeated = groups.filter((copies) =>
    listArrivals(copies).filter((ms) => ms <= reply.sentMs).length > 1
  );
  if (lost.length + repeated.length === 0) return undefined;
  const total = groups.length;
  return { sample: sent[0], areCopiesJoined, total, lost, repeated };
}

function groupCopies(messages: readonly TracedMessage[]): Copies[] {
  return [...groupBy(messages, toExactContentKey).values()];
}

function listArrivals(copies: Copies): number[] {
  return copies.filter(hasArrived)
    .flatMap(({ arrivedMs, againMs = [] }) => [arrivedMs, ...againMs])
    .sort((a, b) => a - b);
}

/**
 * Whether a sender ended with the same message twice, and both arrived. It then
 * repeats its whole state, which makes up for all losses.
 */
function endsWithWholeState(messages: Copies): boolean {
  const lastTwo = messages.slice(-2);
  return lastTwo.length === 2 && lastTwo.every(hasArrived) &&
    groupCopies(lastTwo).length === 1;
}

/**
 * Whether messages with the same content are copies. Two messages such as
 * `{ delta: 1 }` may stand for two additions, unless their sender has used a new
 * content for each addition that changed the sum.
 */
function tellsAdditionsApart(messages: Copies, { history }: Subject): boolean {
  const additions = history.filter((entry) =>
    entry.f === "add" && entry.status === "ok" &&
    entry.node === messages[0].src && deltaOf(entry) !== 0
  );
  return groupCopies(messages).length >= additions.length;
}

/** Marks the first message that never arrived, and the first that arrived again. */
export function deliveryMarks({ lost, repeated }: Deliveries): Mark[] {
  const [firstLost] = lost[0] ?? [];
  const [copies] = repeated;
  const arrived = copies?.filter(hasArrived) ?? [];
  if (!copies || !isNonEmpty(arrived)) return mark(firstLost, "evidence");
  const text = `arrived ${listArrivals(copies).length} times`;
  const label = { kind: "arrived-again", text } as const;
  return [
    ...mark(firstLost, "evidence"),
    ...mark(arrived[1] ?? arrived[0], "input", { label }),
  ];
}
