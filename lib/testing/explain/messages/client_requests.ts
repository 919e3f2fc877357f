/** Matches the operations of a history with the messages that started them. */
import { groupBy } from "../../../util/group_by.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { clientOf, type TracedMessage } from "./message.ts";
import { isAtOrBefore } from "./timing.ts";

/** The pairs of a client's request and its operation, in both directions. */
export interface ClientRequests {
  operationByRequest: Map<TracedMessage, HistoryEntry>;
  /** The keys are the `index` of each operation. */
  requestByIndex: Map<number, TracedMessage>;
}

/**
 * Pairs each client's requests with its operations. The history has no message
 * ids, so this goes by their order. Requests such as `init` have no operation.
 */
export function matchClientRequests(
  messages: readonly TracedMessage[],
  history: readonly HistoryEntry[],
): ClientRequests {
  const operationByRequest = new Map<TracedMessage, HistoryEntry>();
  const requestByIndex = new Map<number, TracedMessage>();
  // Each client gets a stack, with its next operation on top.
  const stacks = groupBy(history.toReversed(), clientOf);
  for (const message of messages) {
    const stack = stacks.get(message.src);
    if (stack === undefined) continue;
    const operation = stack.at(-1);
    if (operation === undefined || !mayStart(message, operation)) continue;
    stack.pop();
    operationByRequest.set(message, operation);
    requestByIndex.set(operation.index, message);
  }
  return { operationByRequest, requestByIndex };
}

function mayStart(
  { dest, sentMs, body }: TracedMessage,
  { node, invokedAt, request }: HistoryEntry,
): boolean {
  if (request && request.type !== body.type) return false;
  // In real time, a request is sent slightly after its operation begins.
  return node === dest && isAtOrBefore(invokedAt, sentMs);
}
