/** Tracks the operations that a linearizability search has not yet linearized. */
import type { HistoryEntry } from "../history.ts";

const BITS_PER_WORD = 32;

/**
 * The end time of an operation with an unknown outcome (status "info"). Such an
 * operation may take effect at any time after its start.
 */
export const NEVER = Infinity;

/** The head of the list, or a link in it. */
interface Predecessor {
  next: Call | Return | undefined;
}

/** A link of the doubly linked list. */
interface Link extends Predecessor {
  entry: HistoryEntry;
  /** The time of the call or return, in ms. */
  time: number;
  previous: Predecessor;
}

/** The start of an operation. */
export interface Call extends Link {
  kind: "call";
  /** The position in the timeline's history, which may differ from `entry.index`. */
  historyIndex: number;
  end: Return;
}

/** The end of an operation. Its time is `NEVER` if the outcome is unknown. */
interface Return extends Link {
  kind: "return";
}

/**
 * The starts and ends of operations, in a list that is ordered by time. A removed
 * link remembers its neighbours, so backtracking restores it in O(1).
 */
export class Timeline {
  readonly #head: Predecessor = { next: undefined };
  /** A bit set of the removed operations, indexed by `historyIndex`. */
  readonly #removedBits: Uint32Array;

  constructor(history: readonly HistoryEntry[]) {
    this.#removedBits = new Uint32Array(
      Math.ceil(history.length / BITS_PER_WORD),
    );
    const calls = history.map((entry, i) => this.#createCall(entry, i));
    const returns = calls.map(({ end }) => end);
    // The sort is stable, so calls precede returns with the same time. An operation
    // that starts exactly when another ends therefore counts as concurrent with it.
    const links = [...calls, ...returns].sort((a, b) => a.time - b.time);
    let previous = this.#head;
    for (const link of links) {
      link.previous = previous;
      previous.next = link;
      previous = link;
    }
  }

  /** The earliest remaining link. */
  get first(): Call | Return | undefined {
    return this.#head.next;
  }

  /**
   * Returns a cache key for the set of removed operations plus `call`. Leaves the
   * timeline unchanged.
   */
  keyAfterRemoving(call: Call): string {
    this.#toggleRemovedBit(call);
    const key = this.#removedBits.join();
    this.#toggleRemovedBit(call);
    return key;
  }

  /** Removes an operation's call and return from the list. */
  remove(call: Call): void {
    this.#toggleRemovedBit(call);
    unlink(call);
    unlink(call.end);
  }

  /** Undoes `remove`. Operations must be restored in reverse order of removal. */
  restore(call: Call): void {
    this.#toggleRemovedBit(call);
    relink(call.end);
    relink(call);
  }

  #toggleRemovedBit({ historyIndex }: Call): void {
    const word = Math.floor(historyIndex / BITS_PER_WORD);
    this.#removedBits[word]! ^= 1 << (historyIndex % BITS_PER_WORD);
  }

  /** Creates a call and its return. The constructor sets their real neighbours. */
  #createCall(entry: HistoryEntry, historyIndex: number): Call {
    const end: Return = {
      kind: "return",
      entry,
      time: entry.status === "info" ? NEVER : entry.completedAt,
      previous: this.#head,
      next: undefined,
    };
    return {
      kind: "call",
      entry,
      time: entry.invokedAt,
      previous: this.#head,
      next: undefined,
      historyIndex,
      end,
    };
  }
}

function unlink({ previous, next }: Link): void {
  previous.next = next;
  if (next) next.previous = previous;
}

function relink(link: Call | Return): void {
  link.previous.next = link;
  if (link.next) link.next.previous = link;
}
