/** Finds the copies of a lost message, so that a timeline can show one for all of them. */
import {
  isLost,
  type TracedMessage,
} from "../../testing/explain/messages/message.ts";
import { toExactContentKey } from "../../testing/explain/messages/relevance.ts";
import type { MessageTable } from "../../testing/explain/messages/table.ts";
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
    const content = toExactContentKey(message);
    const isCopy = (other: TracedMessage) =>
      isLost(other) && other.src === message.src &&
      other.dest === message.dest && toExactContentKey(other) === content;
    const copies = table.messages.filter(isCopy).map((copy) => copy.m);
    for (const copy of copies) cache.set(copy, copies);
    return copies;
  };
}
