/** Counts the messages among nodes and services, type by type. */
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { hasArrived, labelOf, type TracedMessage } from "./message.ts";
import type { SetValues } from "./set_values.ts";
import type { MessageTable } from "./table.ts";

/**
 * The figures for one type of message. Each service's requests count
 * separately.
 */
export interface MessageType {
  type: string;
  /** The receiver, if the messages are requests to a service. */
  service?: string;
  /** The number of messages. */
  count: number;
  /** The number of messages that got an error as their reply. */
  failed: number;
  /**
   * The total number of a set's values in the messages. Absent if none were
   * found.
   */
  values?: number;
  /**
   * The number of messages that arrived with no value that was new to their
   * receiver.
   */
  nothingNew?: number;
}

/**
 * Returns the figures for each type, the most frequent type first.
 *
 * @param values The values of a set, if those are to be counted, too.
 */
export function countMessageTypes(
  table: MessageTable,
  values?: SetValues,
): MessageType[] {
  const valueCounter = values ? new ValueCounter(values) : undefined;
  return groupByServiceAndType(table).map((messages) => {
    const [first] = messages;
    const type = labelOf(first.body);
    const service = serviceOf(first, table);
    const name = service ? { type, service } : { type };
    const failed = messages.filter((message) => table.errorOf(message)).length;
    const valueCounts = valueCounter?.count(messages);
    return { ...name, count: messages.length, failed, ...valueCounts };
  });
}

/** Returns the largest group first. Ties go to the group that began earlier. */
function groupByServiceAndType(table: MessageTable): NonEmpty<TracedMessage>[] {
  const groups: NonEmpty<TracedMessage>[] = [];
  const byService = groupBy(table.internal, (sent) => serviceOf(sent, table));
  for (const messages of byService.values()) {
    const byType = groupBy(messages, ({ body }) => labelOf(body));
    for (const group of byType.values()) groups.push(group);
  }
  return groups.sort((a, b) => b.length - a.length || a[0].m - b[0].m);
}

function serviceOf(
  { dest }: TracedMessage,
  table: MessageTable,
): string | undefined {
  return table.roleOf(dest) === "service" ? dest : undefined;
}

/** Counts a set's values in messages. A value in several fields counts once. */
class ValueCounter {
  readonly #firstArrivals: SetValues["firstArrivals"];
  /**
   * The values in each message, by its number. A value is represented by its
   * rank: its position in the order in which clients added values.
   */
  readonly #ranks: (number[] | undefined)[] = [];

  constructor({ found, firstArrivals }: SetValues) {
    this.#firstArrivals = firstArrivals;
    for (const { cells } of found) {
      // Skip numbers that always come in pairs. They may be the ends of ranges,
      // which stand for more values than two.
      if (cells.every(({ parts }) => parts.length % 2 === 0)) continue;
      for (const { message: { m }, parts } of cells) {
        const others = this.#ranks[m];
        this.#ranks[m] = others ? [...new Set(others.concat(parts))] : parts;
      }
    }
  }

  count(
    messages: readonly TracedMessage[],
  ): Pick<MessageType, "values" | "nothingNew"> {
    let values = 0;
    let nothingNew = 0;
    for (const message of messages) {
      const ranks = this.#ranks[message.m] ?? [];
      const firstByRank = this.#firstArrivals.get(message.dest);
      const hasNews = ranks.some((rank) => firstByRank?.[rank] === message);
      values += ranks.length;
      if (hasArrived(message) && !hasNews) nothingNew++;
    }
    return values > 0 ? { values, nothingNew } : {};
  }
}
