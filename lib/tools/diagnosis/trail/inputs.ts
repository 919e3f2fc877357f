/** Selects the last inputs of a node that may have shaped its wrong result. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { mark } from "../../../testing/explain/causes/marks.ts";
import { findWrongValues } from "../../../testing/explain/messages/focus.ts";
import {
  arrivedBeforeSending,
  byArrival,
  isBetweenNodes,
  isClient,
  isError,
  isStore,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import {
  containsUnderKey,
  hasData,
} from "../../../testing/explain/messages/relevance.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";
import type { Mark } from "../../../testing/explain/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem } from "../../../util/non_empty.ts";

/** The largest number of sources whose last message is marked. */
const MAX_SOURCES = 3;
/** The operation that writes what another one reads. Any other, such as `txn`, does both. */
const WRITE_BY_READ: ReadonlyMap<string, string> = new Map([
  ["poll", "send"],
  ["committed", "commit"],
]);

export interface InputMarks {
  /** The last messages from peers that had a wrong value. */
  withValue: Mark[];
  /** The last message of each source. If the problem has a key, only messages with that key count. */
  latest: Mark[];
}

/** Marks the inputs that a node got before it sent `reply`, its wrong reply to `operation`. */
export function inputMarks(
  operation: HistoryEntry,
  reply: TracedMessage,
  subject: Subject,
): InputMarks {
  const { table, problem } = subject;
  const inputs = listInputsBefore(reply, table);
  const fromPeers = inputs.filter(isBetweenNodes);
  const markAll = (messages: readonly (TracedMessage | undefined)[]) =>
    messages.flatMap((input) => input ? markInput(input, table) : []);
  // A node that asks a store during the operation need not remember anything.
  const usesMemory = !askedStoreBefore(reply, table);

  const key = problem.keys?.[0];
  if (key === undefined) {
    const fromStores = usesMemory
      ? inputs.filter(({ src }) => isStore(src))
      : [];
    const candidates = [...preferRequests(fromPeers, table), ...fromStores];
    return { withValue: [], latest: markAll(selectLatest(candidates, table)) };
  }

  // Other problems already name the writes that they contradict.
  const needsWrite = usesMemory &&
    (problem.kind === "stale-read" || subject.operations.length === 1);
  const writeType = WRITE_BY_READ.get(operation.f) ?? operation.f;
  const isOtherWrite = (input: TracedMessage) =>
    isClient(input.src) && input.m !== reply.request &&
    table.operationOf(input)?.f === writeType;
  const writes = needsWrite ? inputs.filter(isOtherWrite) : [];
  // In a disagreement, only the value in this reply came from this node's inputs.
  const values = findWrongValues(subject).filter((value) =>
    problem.kind !== "disagreement" || containsUnderKey(reply.body, key, value)
  );
  const carriers = values.map((value) =>
    fromPeers.findLast(({ body }) => containsUnderKey(body, key, value))
  );
  const hasKey = ({ body }: TracedMessage) => containsUnderKey(body, key);
  return {
    withValue: markAll(carriers),
    latest: markAll([fromPeers.findLast(hasKey), writes.findLast(hasKey)]),
  };
}

/** Returns the messages with data that a node got before its reply, in the order of their arrival. */
function listInputsBefore(
  reply: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  return table.messages
    .filter((input) =>
      input.dest === reply.src && arrivedBeforeSending(input, reply) &&
      !isError(input) && hasData(input)
    )
    .sort(byArrival);
}

/** Whether a node called a store between a request and its reply. */
function askedStoreBefore(reply: TracedMessage, table: MessageTable): boolean {
  const { request } = reply;
  if (request === undefined) return false;
  return table.internal.some(({ m, src, dest }) =>
    request < m && m < reply.m && src === reply.src && isStore(dest)
  );
}

/** Returns the last input from each of the most recent sources. A source is a peer, or one key of a store. */
function selectLatest(
  inputs: readonly TracedMessage[],
  table: MessageTable,
): TracedMessage[] {
  const sourceOf = ({ src, request }: TracedMessage) =>
    `${src} ${table.at(request)?.body["key"]}`;
  const recent = [...groupBy(inputs, sourceOf).values()]
    .sort((a, b) => byArrival(lastItem(b), lastItem(a)))
    .slice(0, MAX_SOURCES);
  const latest = recent.map((messages) => lastItem(messages));
  // Two messages from one source show what it repeats.
  const previous = recent[0]?.at(-2);
  return previous ? [...latest, previous] : latest;
}

function markInput(input: TracedMessage, table: MessageTable): Mark[] {
  return [
    ...mark(input, isBetweenNodes(input) ? "input" : "context"),
    // The line of an acknowledgement is in the handler that took the input.
    ...mark(table.at(input.reply), "receipt"),
  ];
}

/** If peers send data on their own, their replies are probably acknowledgements, whatever fields those have. */
function preferRequests(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const requests = messages.filter((message) =>
    !table.isAcknowledgement(message)
  );
  const hasPayload = requests.some((request) => table.hasPayload(request));
  return hasPayload ? requests : messages;
}
