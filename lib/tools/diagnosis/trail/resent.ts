/** Recognizes the resent copies among a counter's messages of one type to one node. */
import { deltaOf } from "../../../testing/checkers/counter_sums.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { possibleAdds } from "../../../testing/checkers/reads.ts";
import { isNonZeroId } from "../../../testing/causes/messages/linker.ts";
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";

/** With fewer values, one field may determine another by chance. */
const MIN_IDS = 6;

/** A message and its copies, in the order of their sending. */
export type Copies = NonEmpty<TracedMessage>;

/** A field of the payload, and the groups of messages that have the same sender and value. */
interface Field {
  name: string;
  groups: Copies[];
}

/**
 * Groups each message with its copies. Two messages such as `{ delta: 1 }` may
 * stand for two additions, so equal messages are copies only if they have an id,
 * or if each addition has a content of its own. Otherwise, each message is alone.
 */
export function groupCopies(
  sent: readonly TracedMessage[],
  table: MessageTable,
): Copies[] {
  const byId = groupByMessageId(sent, table) ?? groupById(sent, table);
  if (byId) return byId;
  const names = listFields(sent, table).map(({ name }) => name);
  const groups = groupByFields(sent, names, table);
  return names.length > 0 && hasContentPerAddition(groups, table)
    ? groups
    : sent.map((message) => [message]);
}

/** Groups messages by their `msg_id`, if a sender repeats it, but only with the same content. */
function groupByMessageId(
  sent: readonly TracedMessage[],
  table: MessageTable,
): Copies[] | undefined {
  if (!sent.every(({ body }) => isNonZeroId(body.msg_id))) return undefined;
  const groups = [
    ...groupBy(sent, ({ src, body }) => `${src} ${body.msg_id}`).values(),
  ];
  // Some nodes give all their messages the same id.
  const senders = new Set(sent.map(({ src }) => src));
  const isInformative = senders.size < groups.length &&
    groups.length < sent.length;
  const hasOneContent = (copies: Copies) =>
    new Set(copies.map((copy) => table.contentOf(copy))).size === 1;
  return isInformative && groups.every(hasOneContent) ? groups : undefined;
}

/**
 * Groups messages by their id, if they have one. Those with the same id also have
 * the same amount, which is taken to be the varying field with the fewest values.
 */
export function groupById(
  sent: readonly TracedMessage[],
  table: MessageTable,
): Copies[] | undefined {
  const senders = new Set(sent.map(({ src }) => src));
  const [amount, ...others] = listFields(sent, table)
    .filter(({ groups }) => groups.length > senders.size)
    .sort((a, b) => a.groups.length - b.groups.length);
  if (amount === undefined) return undefined;
  const haveOneAmount = (copies: Copies) =>
    groupByFields(copies, [amount.name], table).length === 1;
  return others.map(({ groups }) => groups)
    .find((groups) => groups.length >= MIN_IDS && groups.every(haveOneAmount));
}

/** Returns the payload's fields, except one that differs in each message: it may number the attempts. */
function listFields(
  sent: readonly TracedMessage[],
  table: MessageTable,
): Field[] {
  const names = sent.flatMap((message) =>
    Object.keys(table.payloadOf(message))
  );
  return [...new Set(names)]
    .map((name) => ({ name, groups: groupByFields(sent, [name], table) }))
    .filter(({ groups }) => groups.length < sent.length);
}

function groupByFields(
  messages: readonly TracedMessage[],
  names: readonly string[],
  table: MessageTable,
): Copies[] {
  const toKey = (message: TracedMessage) => {
    const payload = table.payloadOf(message);
    return canonical([message.src, ...names.map((name) => payload[name])]);
  };
  return [...groupBy(messages, toKey).values()];
}

/** Whether each sender has used one content for each of its additions, with that amount. */
function hasContentPerAddition(
  groups: readonly Copies[],
  table: MessageTable,
): boolean {
  return [...groupBy(groups, ([{ src }]) => src)].every(([sender, own]) => {
    const amounts = listAdditionsAt(sender, table).map(deltaOf);
    // An empty batch looks like an addition of 0.
    return own.length === amounts.length &&
      own.every(([message], i) =>
        amounts[i] !== 0 && table.carries(message, amounts[i])
      );
  });
}

/** Returns the additions that a node was asked for. */
export function listAdditionsAt(
  node: string,
  { history }: MessageTable,
): HistoryEntry[] {
  return possibleAdds(history).filter((entry) => entry.node === node);
}
