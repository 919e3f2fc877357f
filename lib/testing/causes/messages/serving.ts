/**
 * Decides which calls a node may have made for a request. A call is a message
 * to a peer or a service.
 */
import { memoized } from "../../../util/memoized.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { Links } from "./links.ts";
import { isClient, isStore, type TracedMessage } from "./message.ts";
import { containsUnderKey, guessKeyName } from "./relevance.ts";
import { isAtOrBefore } from "./timing.ts";

/**
 * Whether a request's receiver sent a message after the request's arrival, and
 * before its reply. The history can't tell that: an operation with an unknown
 * outcome never completes, even if the node has answered it.
 */
export function isSentWhileOpen(
  { m, src, sentMs }: TracedMessage,
  request: TracedMessage,
): boolean {
  const isBeforeReply = m < (request.reply ?? Infinity);
  return src === request.dest && request.m < m && isBeforeReply &&
    isAtOrBefore(request.arrivedMs, sentMs);
}

/** Like {@linkcode isSentWhileOpen}, for the request of an operation. */
export function isSentWhileServing(
  message: TracedMessage,
  operation: HistoryEntry,
  table: Links,
): boolean {
  const request = table.requestOf(operation);
  return request !== undefined && isSentWhileOpen(message, request);
}

/**
 * Returns a test of whether a call may serve a request. The request must be open.
 * A call to a store is also ruled out if the request lacks its key, and another
 * client's open request has that key.
 */
export function createServingTest(
  request: TracedMessage,
  table: Links,
): (call: TracedMessage) => boolean {
  const requestsWithKey = memoized((name: string) =>
    table.messages.filter((message) =>
      isClient(message.src) && message.dest === request.dest &&
      hasKey(message, name)
    )
  );
  return (call) => {
    if (!isSentWhileOpen(call, request)) return false;
    const name = isStore(call.dest) ? guessKeyName(call) : undefined;
    if (name === undefined || hasKey(request, name)) return true;
    return !requestsWithKey(name).some((other) => isSentWhileOpen(call, other));
  };
}

/** Whether a request names a log or a register. */
export function hasKey({ body }: TracedMessage, name: string): boolean {
  return containsUnderKey(body, Number(name));
}
