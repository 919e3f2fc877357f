/** Decides whether `in_reply_to` identifies the request of a reply. */
import { linkOf, type TracedMessage } from "../../messages/message.ts";
import type { MessageTable } from "../../messages/table.ts";

/** Returns the request of a reply, if that is certain. */
export type RequestLookup = (reply: TracedMessage) => TracedMessage | undefined;

/**
 * Creates a lookup that ignores an id which several requests share. A node may
 * use a constant `msg_id`, or count from 1 again after a restart.
 */
export function createRequestLookup(table: MessageTable): RequestLookup {
  const idOf = (message: TracedMessage) =>
    `${linkOf(message)} ${message.body.msg_id}`;
  const uses = new Map<string, number>();
  for (const message of table.internal) {
    if (message.body.msg_id == null || message.request !== undefined) continue;
    uses.set(idOf(message), (uses.get(idOf(message)) ?? 0) + 1);
  }
  return (reply) => {
    const request = table.requestAnsweredBy(reply);
    return request && uses.get(idOf(request)) === 1 ? request : undefined;
  };
}
