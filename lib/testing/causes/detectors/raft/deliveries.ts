/** Says whether an entry can have reached a node, whatever the node then did with it. */
import {
  arrivedBeforeSending,
  byArrival,
  type TracedMessage,
} from "../../messages/message.ts";
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import { type Position, positionKey, type RaftEvents } from "./events.ts";

/** The first arrival of each entry at each node. */
export class Deliveries {
  readonly #entriesByNode = new Map<string, Map<string, TracedMessage>>();
  readonly #firstTransferByNode = new Map<string, TracedMessage>();
  readonly #leadersByTerm = new Map<number, Set<string>>();

  constructor({ appends, transfers }: RaftEvents) {
    for (const { message, entries, term } of appends) {
      getOrInsert(this.#leadersByTerm, term, () => new Set()).add(message.src);
      const create = () => new Map();
      const arrivals = getOrInsert(this.#entriesByNode, message.dest, create);
      for (const entry of entries) {
        keepFirst(arrivals, positionKey(entry), message);
      }
    }
    for (const transfer of transfers) {
      keepFirst(this.#firstTransferByNode, transfer.dest, transfer);
    }
  }

  /** Whether a node may have had an entry when `moment` was sent. */
  mayHave(node: string, entry: Position, moment: TracedMessage): boolean {
    const creators = this.#leadersByTerm.get(entry.term);
    // An entry from before the recorded run may be anywhere.
    if (creators === undefined || creators.has(node)) return true;
    const sources = [
      this.#entriesByNode.get(node)?.get(positionKey(entry)),
      this.#firstTransferByNode.get(node),
    ];
    return sources.some((source) =>
      source !== undefined && arrivedBeforeSending(source, moment)
    );
  }

  /**
   * Whether a node may have had this term at this index. A node that appends an
   * entry twice moves the later ones to higher indexes.
   */
  mayHaveTermAt(
    node: string,
    { index, term }: Position,
    moment: TracedMessage,
  ): boolean {
    for (let earlier = index; earlier >= 0; earlier--) {
      if (this.mayHave(node, { index: earlier, term }, moment)) return true;
    }
    return false;
  }
}

function keepFirst(
  messages: Map<string, TracedMessage>,
  key: string,
  message: TracedMessage,
): void {
  const first = messages.get(key);
  if (!first || byArrival(message, first) < 0) messages.set(key, message);
}
