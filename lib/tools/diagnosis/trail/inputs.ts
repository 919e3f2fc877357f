/** Selects the last inputs of a node that may have shaped its wrong result. */
import { findWriteName } from "../../../testing/checkers/data_kind.ts";
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { mark } from "../../../testing/causes/rules/marks.ts";
import { findWrongValues } from "../../../testing/causes/messages/focus.ts";
import {
  arrivedBeforeSending,
  byArrival,
  isBetweenNodes,
  isClient,
  isError,
  isStore,
  type TracedMessage,
} from "../../../testing/causes/messages/message.ts";
import {
  containsUnderKey,
  hasData,
} from "../../../testing/causes/messages/relevance.ts";
import type { Subject } from "../../../testing/causes/messages/subject.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";
import type { Mark } from "../../../testing/causes/pointers.ts";
import { groupBy } from "../../../util/group_by.ts";
import { lastItem } from "../../../util/non_empty.ts";
import { preferRequests } from "./prefer_requests.ts";

/**
 * The largest number of sources whose last message is marked. A source is a
 * peer, or one key of a store.
 */
const MAX_SOURCES = 3;

/** The marks of the messages that a node got before its wrong reply. */
export interface InputMarks {
  /** The last messages from peers that had a wrong value. */
  withValue: Mark[];
  /**
   * The last message of each recent source. If the problem has a key, these are
   * instead a peer's last message and a client's last write with that key.
   */
  latest: Mark[];
}

/** A node's wrong reply, and the messages with data that it got before. */
interface WrongReply {
  operation: HistoryEntry;
  reply: TracedMessage;
  inputs: readonly TracedMessage[];
}

/** Marks the inputs that a node got before it sent `reply`, its wrong reply to `operation`. */
export function inputMarks(
  operation: HistoryEntry,
  reply: TracedMessage,
  subject: Subject,
): InputMarks {
  const { table, problem } = subject;
  const wrong = { operation, reply, inputs: listInputsBefore(reply, table) };
  const markAll = (messages: readonly (TracedMessage | undefined)[]) =>
    messages.flatMap((input) => input ? markInput(input, table) : []);
  const key = problem.keys?.[0];
  if (key === undefined) {
    return {
      withValue: [],
      latest: markAll(selectKeylessInputs(wrong, table)),
    };
  }
  const lastFromPeer = wrong.inputs.findLast((input) =>
    isBetweenNodes(input) && containsUnderKey(input.body, key)
  );
  return {
    withValue: markAll(findValueCarriers(wrong, key, subject)),
    latest: markAll([lastFromPeer, findLastWrite(wrong, key, subject)]),
  };
}

/** Returns the latest inputs from peers and stores, for a problem without a key. */
function selectKeylessInputs(
  { reply, inputs }: WrongReply,
  table: MessageTable,
): TracedMessage[] {
  const fromPeers = preferRequests(inputs.filter(isBetweenNodes), table);
  // A node that called a store for this reply didn't rely on earlier answers.
  const fromStores = repliedFromMemory(reply, table)
    ? inputs.filter(({ src }) => isStore(src))
    : [];
  return selectLatest([...fromPeers, ...fromStores], table);
}

/** Returns the last message from a peer with each wrong value of a key. */
function findValueCarriers(
  { reply, inputs }: WrongReply,
  key: unknown,
  subject: Subject,
): TracedMessage[] {
  // In a disagreement, only the value in this reply came from this node's inputs.
  const wrongValues = findWrongValues(subject);
  const values = subject.problem.kind === "disagreement"
    ? wrongValues.filter((value) => containsUnderKey(reply.body, key, value))
    : wrongValues;
  const fromPeers = inputs.filter(isBetweenNodes);
  return values.flatMap((value) =>
    fromPeers.findLast(({ body }) => containsUnderKey(body, key, value)) ?? []
  );
}

/**
 * Returns the last write of a key that a client sent to the node. There is none
 * to show if the problem already names its writes, or if the node asked a store.
 */
function findLastWrite(
  { operation, reply, inputs }: WrongReply,
  key: unknown,
  { table, problem, operations }: Subject,
): TracedMessage | undefined {
  // Except in a stale read, a problem's further operations are its writes.
  const namesWrites = problem.kind !== "stale-read" && operations.length !== 1;
  if (namesWrites) return undefined;
  if (!repliedFromMemory(reply, table)) return undefined;
  // Any other operation, such as a transaction, counts as writing its own data.
  const writeType = findWriteName(operation, table.dataKind) ?? operation.f;
  return inputs.findLast((input) =>
    isClient(input.src) && input.m !== reply.request &&
    table.operationOf(input)?.f === writeType &&
    containsUnderKey(input.body, key)
  );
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

/** Whether a node called no store between a request and its reply, so that earlier inputs decided the reply. */
function repliedFromMemory(reply: TracedMessage, table: MessageTable): boolean {
  const { request } = reply;
  if (request === undefined) return true;
  return !table.internal.some(({ m, src, dest }) =>
    request < m && m < reply.m && src === reply.src && isStore(dest)
  );
}

/**
 * Returns the last input from each of the most recent sources. For the latest
 * source, it adds the input before that, so that a reader sees what it repeats.
 */
function selectLatest(
  inputs: readonly TracedMessage[],
  table: MessageTable,
): TracedMessage[] {
  const sourceOf = ({ src, request }: TracedMessage) => {
    const key = table.at(request)?.body["key"];
    return key === undefined ? src : `${src} ${key}`;
  };
  const bySource = groupBy(inputs, sourceOf);
  const recent = [...bySource.values()]
    .sort((a, b) => byArrival(lastItem(b), lastItem(a)))
    .slice(0, MAX_SOURCES);
  const latest = recent.map((messages) => lastItem(messages));
  const previous = recent[0]?.at(-2);
  return previous ? [...latest, previous] : latest;
}

function markInput(input: TracedMessage, table: MessageTable): Mark[] {
  return [
    ...mark(input, isBetweenNodes(input) ? "input" : "context"),
    // Mark the acknowledgement, too: the line that sent it is in the handler of
    // the input.
    ...mark(table.at(input.reply), "receipt"),
  ];
}
