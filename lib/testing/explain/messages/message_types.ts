/** Counts the messages between nodes, and with services, by their types. */
import { groupBy } from "../../../util/group_by.ts";
import { labelOf, type TracedMessage } from "./message.ts";
import type { SetValues } from "./set_values.ts";
import type { MessageTable } from "./table.ts";

export interface MessageType {
  type: string;
  /** The service that gets these requests. */
  service?: string;
  count: number;
  /** The number of them that got an error as their reply. */
  failed: number;
  /** The number of values in all of them. It is missing if the type has none, or Gyre can't find them. */
  values?: number;
  /** The number of them that arrived with no value that was new to their receiver. */
  nothingNew?: number;
}

/** Returns the types, the most frequent first. With `values`, it also counts those. */
export function typesOf(
  table: MessageTable,
  values?: SetValues,
): MessageType[] {
  const serviceOf = ({ dest }: TracedMessage) =>
    table.roleOf(dest) === "service" ? dest : "";
  const countValues = values && valueCounter(values);
  return [...groupBy(table.internal, serviceOf).values()]
    .flatMap((all) => [...groupBy(all, ({ body }) => labelOf(body))])
    .sort(([, a], [, b]) => b.length - a.length || a[0]!.m - b[0]!.m)
    .map(([type, all]) => ({
      type,
      ...serviceOf(all[0]!) && { service: all[0]!.dest },
      count: all.length,
      failed: all.filter((one) => table.errorOf(one)).length,
      ...countValues?.(all),
    }));
}

/** Returns a function that counts the values in some messages. A value in several fields counts once. */
function valueCounter(
  { found, firsts }: SetValues,
): (messages: TracedMessage[]) => Partial<MessageType> {
  const carried: (number[] | undefined)[] = []; // by the number of the message
  for (const { cells } of found) {
    // Numbers that always come in pairs may be the ends of ranges.
    if (cells.every(({ parts }) => parts.length % 2 === 0)) continue;
    for (const { message: { m }, parts } of cells) {
      const others = carried[m];
      carried[m] = others ? [...new Set(others.concat(parts))] : parts;
    }
  }
  const isStale = (one: TracedMessage) =>
    one.arrivals > 0 &&
    !carried[one.m]?.some((rank) => firsts.get(one.dest)![rank] === one);
  return (messages) => {
    let values = 0;
    for (const { m } of messages) values += carried[m]?.length ?? 0;
    return values > 0
      ? { values, nothingNew: messages.filter(isStale).length }
      : {};
  };
}
