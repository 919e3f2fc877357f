/** Finds the copies of a lost message, so that a timeline can show one for all of them. */
import {
  isLost,
  linkOf,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import { toExactContentKey } from "../../testing/causes/messages/relevance.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { messageAt } from "./message_at.ts";

/** Returns the numbers of a message and, if it was lost, of its lost copies. */
export type CopyLookup = (m: number) => readonly number[];

/** Creates a lookup of lost copies, which searches the table only once for each content. */
export function createCopyLookup(table: MessageTable): CopyLookup {
  const cache = new Map<number, number[]>();
  return (m) => {
    const message = messageAt(table, m);
    if (!isLost(message)) return [m];
    const cached = cache.get(m);
    if (cached) return cached;
    const copies = findLostCopies(message, table).map((copy) => copy.m);
    for (const copy of copies) cache.set(copy, copies);
    return copies;
  };
}

/**
 * Returns a lost message and its lost copies. Replies to different requests are
 * not copies, although they often differ only in their ids.
 */
function findLostCopies(
  message: TracedMessage,
  table: MessageTable,
): TracedMessage[] {
  const content = toExactContentKey(message);
  return table.messages.filter((other) =>
    isLost(other) && linkOf(other) === linkOf(message) &&
    other.request === message.request && toExactContentKey(other) === content
  );
}
