/** Puts the requests that one node gets from a peer, and its replies, in order. */
import {
  arrivedBeforeSending,
  type TracedMessage,
} from "../../messages/message.ts";

interface WithMessage {
  message: TracedMessage;
}

/** A reply, and the requests that have arrived since the reply before it. */
export interface Step<Request, Reply> {
  reply: Reply;
  /** A duplicated request is listed once for each copy. */
  arrivals: Request[];
}

/**
 * Returns a step for each reply.
 *
 * @param replies The replies in the order of sending.
 */
export function listArrivalsBefore<
  Request extends WithMessage,
  Reply extends WithMessage,
>(
  replies: readonly Reply[],
  requests: readonly Request[],
): Step<Request, Reply>[] {
  const copies = requests
    .flatMap((request) =>
      listCopies(request.message).map((copy) => ({ request, copy }))
    )
    .sort((a, b) => a.copy.arrivedMs - b.copy.arrivedMs || a.copy.m - b.copy.m);
  let next = 0;
  return replies.map((reply) => {
    const arrivals: Request[] = [];
    for (; next < copies.length; next++) {
      const { request, copy } = copies[next]!;
      if (!arrivedBeforeSending(copy, reply.message)) break;
      arrivals.push(request);
    }
    return { reply, arrivals };
  });
}

/** Returns a message once for each of its arrivals, with the time of that arrival. */
export function listCopies(message: TracedMessage): TracedMessage[] {
  if (message.arrivals === 0) return [];
  const { againMs = [] } = message;
  return [message, ...againMs.map((arrivedMs) => ({ ...message, arrivedMs }))];
}
