/** Looks up messages whose numbers come from the table itself, such as those of marks. */
import type { TracedMessage } from "../../testing/explain/messages/message.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";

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
