/** Matches the operations of a history with the messages that started them. */
import { groupBy } from "../../../util/group_by.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { clientOf, type TracedMessage } from "./message.ts";
import { isAtOrBefore } from "./timing.ts";

/** A two-way mapping between client requests and history operations. */
export interface ClientRequests {
  operationByRequest: Map<TracedMessage, HistoryEntry>;
  /** Keyed by the operation's `index`. */
  requestByIndex: Map<number, TracedMessage>;
  /** The accepted replies that came from another node than the client had asked. */
  operationByOtherReply: Map<TracedMessage, HistoryEntry>;
}

/**
 * Pairs each client's requests with its operations. The history has no message
 * ids, so requests and operations are matched in order. Requests such as `init`
 * have no operation.
 */
export function matchClientRequests(
  messages: readonly TracedMessage[],
  history: readonly HistoryEntry[],
): ClientRequests {
  const operationByRequest = new Map<TracedMessage, HistoryEntry>();
  const requestByIndex = new Map<number, TracedMessage>();
  // Each client gets a stack, with its next operation on top.
  const unmatchedByClient = groupBy(history.toReversed(), clientOf);
  for (const message of messages) {
    const stack = unmatchedByClient.get(message.src);
    if (stack === undefined) continue;
    const operation = stack.at(-1);
    if (operation === undefined || !matchesOperation(message, operation)) {
      continue;
    }
    stack.pop();
    operationByRequest.set(message, operation);
    requestByIndex.set(operation.index, message);
  }
  const operationByOtherReply = matchOtherReplies(messages, operationByRequest);
  return { operationByRequest, requestByIndex, operationByOtherReply };
}

/**
 * Finds the replies that no link leads to. A follower may forward a request
 * with the client as its `src`, and the leader then answers the client.
 */
function matchOtherReplies(
  messages: readonly TracedMessage[],
  operationByRequest: ClientRequests["operationByRequest"],
): Map<TracedMessage, HistoryEntry> {
  const operationByReply = new Map<TracedMessage, HistoryEntry>();
  const awaited = new Map<string, HistoryEntry>();
  for (const message of messages) {
    const { src, dest, body, reply } = message;
    const started = operationByRequest.get(message);
    const isAnswered = started?.status === "ok" || started?.code !== undefined;
    if (started && isAnswered && reply === undefined) {
      awaited.set(`${src} ${body.msg_id}`, started);
    }
    if (awaited.size === 0) continue;
    const id = `${dest} ${body.in_reply_to}`;
    const answered = awaited.get(id);
    if (answered) operationByReply.set(message, answered);
    awaited.delete(id);
  }
  return operationByReply;
}

function matchesOperation(
  message: TracedMessage,
  operation: HistoryEntry,
): boolean {
  const { request } = operation;
  if (request && request.type !== message.body.type) return false;
  // Outside simulations, a request is sent slightly after its operation begins.
  return operation.node === message.dest &&
    isAtOrBefore(operation.invokedAt, message.sentMs);
}
