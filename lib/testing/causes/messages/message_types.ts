/** Computes per-type statistics for messages among nodes and services. */
import { groupBy } from "../../../util/group_by.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import {
  bySendOrder,
  hasArrived,
  type TracedMessage,
  typeLabelOf,
} from "./message.ts";
import type { SetValues } from "./set_values.ts";
import type { MessageTable } from "./table.ts";

/**
 * The statistics for one message type. Requests are counted separately for each
 * service. The property names are part of the stored results.
 */
export interface MessageTypeStats {
  type: string;
  /** The receiver, if the messages are requests to a service. */
  service?: string;
  /** The number of messages. */
  count: number;
  /** The number of messages that got an error as their reply. */
  failed: number;
  /**
   * The total number of set values (as in the broadcast workload) that the
   * messages carry. Absent if none were found.
   */
  values?: number;
  /**
   * The number of delivered messages that brought their receiver no new value.
   * Present only if `values` is.
   */
  nothingNew?: number;
}

/**
 * Returns the statistics for each type, the most frequent type first.
 *
 * @param values If given, the set values in the messages are counted too.
 */
export function countMessageTypes(
  table: MessageTable,
  values?: SetValues,
): MessageTypeStats[] {
  const valueCounter = values ? new ValueCounter(values) : undefined;
  return groupByServiceAndType(table).map((messages) => {
    const [first] = messages;
    const type = typeLabelOf(first.body);
    const service = serviceOf(first, table);
    const identity = service ? { type, service } : { type };
    const failed = messages.filter((message) => table.errorOf(message)).length;
    const valueCounts = valueCounter?.count(messages);
    return { ...identity, count: messages.length, failed, ...valueCounts };
  });
}

/** Returns the largest group first. Ties go to the group that began earlier. */
function groupByServiceAndType(table: MessageTable): NonEmpty<TracedMessage>[] {
  const groups: NonEmpty<TracedMessage>[] = [];
  const byService = groupBy(table.internal, (sent) => serviceOf(sent, table));
  for (const messages of byService.values()) {
    const byType = groupBy(messages, ({ body }) => typeLabelOf(body));
    for (const group of byType.values()) groups.push(group);
  }
  return groups.sort((a, b) => b.length - a.length || bySendOrder(a[0], b[0]));
}

function serviceOf(
  { dest }: TracedMessage,
  table: MessageTable,
): string | undefined {
  return table.roleOf(dest) === "service" ? dest : undefined;
}

/** Counts set values in messages. A value in several fields counts once. */
class ValueCounter {
  readonly #firstArrivals: SetValues["firstArrivals"];
  /**
   * The values in each message, indexed by message number. A value is
   * represented by its rank: its position in the order in which clients added
   * values.
   */
  readonly #ranksByMessage: (number[] | undefined)[] = [];

  constructor({ valueFields, firstArrivals }: SetValues) {
    this.#firstArrivals = firstArrivals;
    for (const { cells } of valueFields) {
      // Skip fields whose numbers always come in pairs. A pair may be the
      // bounds of a range, which represents more than two values.
      const mayHoldRanges = cells.every(({ parts }) => parts.length % 2 === 0);
      if (mayHoldRanges) continue;
      for (const { message, parts } of cells) this.#addRanks(message.m, parts);
    }
  }

  #addRanks(messageNumber: number, ranks: number[]): void {
    const earlierRanks = this.#ranksByMessage[messageNumber];
    this.#ranksByMessage[messageNumber] = earlierRanks
      ? [...new Set(earlierRanks.concat(ranks))]
      : ranks;
  }

  /** Returns the totals for `messages`, or `{}` if they carry no values. */
  count(
    messages: readonly TracedMessage[],
  ): Pick<MessageTypeStats, "values" | "nothingNew"> {
    let valueCount = 0;
    let nothingNewCount = 0;
    for (const message of messages) {
      const ranks = this.#ranksByMessage[message.m] ?? [];
      const firstArrivalByRank = this.#firstArrivals.get(message.dest);
      const hasNewValue = ranks.some((rank) =>
        firstArrivalByRank?.[rank] === message
      );
      valueCount += ranks.length;
      if (hasArrived(message) && !hasNewValue) nothingNewCount++;
    }
    if (valueCount === 0) return {};
    return { values: valueCount, nothingNew: nothingNewCount };
  }
}
