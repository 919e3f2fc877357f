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
import { formatPreciseSeconds } from "../../../testing/causes/phrases.ts";
import type { Label, Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import {
  hasWrite,
  type Written,
} from "../../../testing/causes/messages/has_write.ts";

/** A copy that travels this long is labelled with its arrival. */
const LONG_DELAY_MS = 200;

/**
 * Marks the copies by importance: the first of all, which may only forward the
 * request, one for each node, and then a second for some nodes.
 */
export function markCopies(subject: Subject): Mark[] {
  const { table, operations: [wrong, witness] } = subject;
  const reply = wrong && table.replyTo(wrong);
  if (!reply || !witness) return [];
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
  return shown.flatMap((copy) =>
    mark(copy, "copy", { label: labelDelay(copy, reply.sentMs) })
  );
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

/** Returns the value that the problem's second operation has written or read. */
export function findWritten(
  { problem, operations: [, witness], table }: Subject,
): Written | undefined {
  const { kind, proof, keys: [key] = [], values: [element] = [] } = problem;
  if (witness === undefined || proof === "unwritten-value") return undefined;
  if (table.dataKind === "registers" && kind === "not-linearizable") {
    return { key, value: valueAfter(witness) };
  }
  return proof === "lost-append" ? { key, value: element } : undefined;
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

/** Says when a copy arrived, if it was slow or missed the wrong reply. A lost one has its own label. */
function labelDelay(copy: TracedMessage, replyMs: number): Label | undefined {
  const { sentMs, arrivedMs } = copy;
  const isLate = arrivedMs - sentMs >= LONG_DELAY_MS || arrivedMs > replyMs;
  if (isLost(copy) || !isLate) return undefined;
  const text = hasArrived(copy)
    ? `delayed until ${formatPreciseSeconds(arrivedMs)}`
    : "still in flight at the end";
  return { kind: "delayed", text };
}
