/**
 * Follows the write that a wrong reply contradicts from node to node. A copy is
 * a message between nodes that has this write. If Gyre can't recognize the
 * write in the messages, it marks none, and claims nothing.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { valueAfter } from "../../../testing/checkers/linearizability/register_model.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import {
  byArrival,
  hasArrived,
  isBetweenNodes,
  isLost,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import {
  hasWrite,
  type Written,
} from "../../../testing/causes/messages/has_write.ts";

/**
 * Marks the copies by importance: the first of all, which may only forward the
 * request, one for each node, and then a second for some nodes.
 */
export function markCopies(subject: Subject): Mark[] {
  const { table, operations: [wrong, witness] } = subject;
  const reply = wrong && table.replyTo(wrong);
  if (!reply || !witness) return [];
  if (subject.problem.proof === "revived-value") {
    return markHandovers(subject, reply);
  }
  const copies = findCopies(subject, witness, reply);
  const spreading = selectSpreading(copies);
  // A later leader sends the write back to the node that has spread it.
  const toOthers = spreading.filter(({ dest }) => dest !== spreading[0]?.src);
  const byReceiver = groupBy(toOthers, ({ dest }) => dest);
  const telling = [...byReceiver.values()]
    .map((group) => selectTelling(group, witness));
  const firstOfOtherType = copies.slice(0, 1)
    .filter((copy) => !byReceiver.get(copy.dest)?.includes(copy));
  const shown = [
    ...firstOfOtherType,
    ...telling.map(([first]) => first),
    ...telling.flatMap(([, ...later]) => later),
  ];
  return shown.flatMap((copy) => mark(copy, "copy"));
}

/**
 * Marks the first and the last copy that came from the node that had got a
 * revived write. If that node passed the write on twice, these two show it.
 */
function markHandovers(subject: Subject, reply: TracedMessage): Mark[] {
  const [_wrong, _witness, source] = subject.operations;
  if (source === undefined) return [];
  const arrived = findCopies(subject, source, reply)
    .filter(({ src, arrivedMs }) =>
      src === source.node && arrivedMs <= reply.sentMs
    )
    .sort(byArrival);
  return [...new Set([arrived[0], arrived.at(-1)])]
    .flatMap((copy) => mark(copy, "copy"));
}

/** Returns the copies from the client's request until the wrong reply. */
function findCopies(
  subject: Subject,
  witness: HistoryEntry,
  reply: TracedMessage,
): TracedMessage[] {
  const { table, history } = subject;
  const write = findWritten(subject);
  if (write === undefined) return [];
  const isRequestOfWrite = (entry: HistoryEntry) =>
    entry.invokedAt <= witness.completedAt && hasWrite(entry.request, write);
  const writer = [witness].find(isRequestOfWrite) ??
    history.findLast(isRequestOfWrite);
  const request = writer && table.requestOf(writer);
  if (request === undefined) return [];
  return table.messages.slice(request.m, reply.m)
    .filter((message) =>
      isBetweenNodes(message) && hasWrite(message.body, write)
    );
}

/** Returns the write to follow: a revived one, or else the one that the problem's second operation has made or read. */
export function findWritten(
  { problem, operations: [, witness], table }: Subject,
): Written | undefined {
  const { kind, proof, keys: [key] = [], values: [value] = [] } = problem;
  if (witness === undefined || proof === "unwritten-value") return undefined;
  if (proof === "revived-value") return { key, value };
  if (table.dataKind === "registers" && kind === "not-linearizable") {
    return { key, value: valueAfter(witness) };
  }
  return proof === "lost-append" ? { key, value } : undefined;
}

/**
 * Keeps the type of copy that goes to the most nodes, or else most often. The
 * other types forward a request, or return its result.
 */
function selectSpreading(copies: readonly TracedMessage[]): TracedMessage[] {
  const countReceivers = (group: readonly TracedMessage[]) =>
    new Set(group.map(({ dest }) => dest)).size;
  const [widest = []] = [...groupBy(copies, ({ body }) => body.type).values()]
    .sort((a, b) =>
      countReceivers(b) - countReceivers(a) || b.length - a.length
    );
  return widest;
}

/**
 * Selects the copies that tell when one node got the write. A lost copy matters
 * only if it left the node without the write when a client saw it confirmed.
 */
function selectTelling(
  copies: NonEmpty<TracedMessage>,
  witness: HistoryEntry,
): NonEmpty<TracedMessage> {
  const [firstSent] = copies;
  const [firstArrived] = copies.filter(hasArrived).sort(byArrival);
  if (firstArrived === undefined) return [firstSent];
  const isLate = firstArrived.arrivedMs > witness.completedAt;
  return isLate && isLost(firstSent)
    ? [firstSent, firstArrived]
    : [firstArrived];
}
