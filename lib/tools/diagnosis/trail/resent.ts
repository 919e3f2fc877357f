/** Recognizes the resent copies among a counter's messages of one type to one node. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { possibleAdds } from "../../../testing/checkers/reads.ts";
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import { canonical } from "../../../util/canonical.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";

/** With fewer values, one field may determine another by chance. */
const MIN_IDS = 6;
/** Matches a number other than 0, but not a name such as "n1". */
const NON_ZERO = /\b[1-9]/;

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
  const byId = groupById(sent, table);
  if (byId) return byId;
  const names = listFields(sent, table).map(({ name }) => name);
  const groups = groupByFields(sent, names, table);
  return names.length > 0 && hasContentPerAddition(groups, table)
    ? groups
    : sent.map((message) => [message]);
}

/**
 * Groups messages by their id, if they have one. Those with the same id also agree
 * in another field, such as an amount, which varies but has no more values.
 */
export function groupById(
  sent: readonly TracedMessage[],
  table: MessageTable,
): Copies[] | undefined {
  const senders = new Set(sent.map(({ src }) => src));
  const varying = listFields(sent, table)
    .filter(({ groups }) => groups.length > senders.size)
    .sort((a, b) => a.groups.length - b.groups.length);
  const agreeIn = ({ name }: Field, copies: Copies) =>
    groupByFields(copies, [name], table).length === 1;
  return varying.find(({ groups }, i) =>
    groups.length >= MIN_IDS &&
    varying.slice(0, i).some((other) =>
      groups.every((copies) => agreeIn(other, copies))
    )
  )?.groups;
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

/** Whether each sender has used as many contents as it got additions, and none for an empty batch. */
function hasContentPerAddition(
  groups: readonly Copies[],
  table: MessageTable,
): boolean {
  return [...groupBy(groups, ([{ src }]) => src)].every(([sender, own]) => {
    return own.length === listAdditionsAt(sender, table).length &&
      own.every(([message]) => hasAmount(message, table));
  });
}

/** Returns the additions that a node was asked for. */
export function listAdditionsAt(
  node: string,
  { history }: MessageTable,
): HistoryEntry[] {
  return possibleAdds(history).filter((entry) => entry.node === node);
}

/** Whether a message's payload has a number other than 0. */
export function hasAmount(
  message: TracedMessage,
  table: MessageTable,
): boolean {
  return NON_ZERO.test(canonical(Object.values(table.payloadOf(message))));
}
