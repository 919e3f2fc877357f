/** Tells the peers' messages that carry data from those that only acknowledge it. */
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../../testing/causes/messages/table.ts";

/**
 * Drops the peers' replies if the peers also send data unasked. The replies are
 * then probably mere acknowledgements, whatever fields they have.
 */
export function preferRequests(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const requests = messages.filter((message) =>
    !table.isAcknowledgement(message)
  );
  const hasPayload = requests.some((request) => table.hasPayload(request));
  return hasPayload ? requests : messages;
}
