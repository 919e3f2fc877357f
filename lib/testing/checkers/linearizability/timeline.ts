/** The operations that a search for a linearization has not yet put in order. */
import type { HistoryEntry } from "../history.ts";

const BITS_PER_WORD = 32;

/** A link of the doubly linked list. */
interface Link {
  entry: HistoryEntry;
  time: number;
  previous: { next: Call | Return | undefined };
  next: Call | Return | undefined;
}

/** The start of an operation. */
export interface Call extends Link {
  kind: "call";
  /** The operation's position in the history. */
  position: number;
  end: Return;
}

/** The end of an operation. Its time is `Infinity` if the outcome is unknown. */
interface Return extends Link {
  kind: "return";
}

/**
 * The starts and ends of operations, in a list that is ordered by time. A removed
 * link remembers its neighbours, so backtracking restores it in O(1).
 */
export class Timeline {
  readonly #head: Link["previous"] = { next: undefined };
  /** A bit for each operation, which is set while it is removed. */
  readonly #removed: Uint32Array;

  constructor(history: readonly HistoryEntry[]) {
    this.#removed = new Uint32Array(Math.ceil(history.length / BITS_PER_WORD));
    const calls = history.map((entry, i) => this.#createCall(entry, i));
    // The sort is stable, so operations that only touch in time overlap.
    const links = [...calls, ...calls.map(({ end }) => end)].sort((a, b) =>
      a.time - b.time
    );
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

  /** Returns a text that identifies the set of removed operations, with one more added to it. */
  keyAfterRemoving(call: Call): string {
    this.#flipBit(call);
    const key = this.#removed.join();
    this.#flipBit(call);
    return key;
  }

  /** Removes both ends of an operation. */
  remove(call: Call): void {
    this.#flipBit(call);
    unlink(call);
    unlink(call.end);
  }

  /** Puts back the operation that was removed last. */
  restore(call: Call): void {
    this.#flipBit(call);
    relink(call.end);
    relink(call);
  }

  #flipBit({ position }: Call): void {
    const word = Math.floor(position / BITS_PER_WORD);
    this.#removed[word]! ^= 1 << (position % BITS_PER_WORD);
  }

  #createCall(entry: HistoryEntry, position: number): Call {
    const end: Return = {
      kind: "return",
      entry,
      time: entry.status === "info" ? Infinity : entry.completedAt,
      previous: this.#head,
      next: undefined,
    };
    return {
      kind: "call",
      entry,
      time: entry.invokedAt,
      previous: this.#head,
      next: undefined,
      position,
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
