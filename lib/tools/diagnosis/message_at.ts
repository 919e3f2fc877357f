/**
 * Looks up a message that must exist, because its number came from the same
 * table.
 */
import type { TracedMessage } from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";

/**
 * Returns the message with the number `m`.
 *
 * @throws {RangeError} The table has no such message, which is a bug in Gyre.
 */
export function messageAt(table: MessageTable, m: number): TracedMessage {
  const message = table.at(m);
  if (message === undefined) throw new RangeError(`there is no message ${m}`);
  return message;
}
