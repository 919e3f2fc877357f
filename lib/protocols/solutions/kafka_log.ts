/** A node's copy of a log to which all nodes append without coordination. */
import { type Entry, MAX_POLL_ENTRIES } from "./kafka_requests.ts";
import type { Segment } from "./kafka_updates.ts";

/**
 * A log whose offsets are assigned round-robin: with three nodes, the second node
 * owns 1, 4, 7, … Nodes publish their messages in segments, which cover a range of
 * offsets. A segment is also its node's promise to add no more messages below the
 * end of that range. The prefix below the promises of all nodes is complete, and
 * only that prefix can be read.
 */
export class Log {
  readonly #nodeIds: readonly string[];
  /** The end of each node's last applied segment, by node id. */
  readonly #promisedOffsets: Map<string, number> = new Map();
  /** Segments that arrived before an earlier segment from the same node. */
  readonly #outOfOrderSegments: Segment[] = [];
  /** The messages of the complete prefix, in order of their offsets. */
  readonly #completePrefix: Entry[] = [];
  /** The offset below which the log is complete. */
  #completeEnd = 0;
  /** The messages beyond the complete prefix, unsorted. */
  #pendingEntries: Entry[] = [];

  constructor(nodeIds: readonly string[]) {
    this.#nodeIds = nodeIds;
  }

  /** Returns the offset below which all messages of a node are known. */
  promisedOffset(nodeId: string): number {
    return this.#promisedOffsets.get(nodeId) ?? 0;
  }

  /**
   * The highest offset that any node has promised, or `-Infinity` before the first
   * segment.
   */
  get highestPromisedOffset(): number {
    return Math.max(...this.#promisedOffsets.values());
  }

  /** Returns the lowest offset that a node owns and may still use. */
  nextOffset(nodeId: string): number {
    const nodeCount = this.#nodeIds.length;
    const promised = this.promisedOffset(nodeId);
    // Each round of `nodeCount` offsets has one offset per node. Take the node's
    // offset in the round that contains `promised`, or in the next round if the
    // promise rules that offset out.
    const roundStart = promised - promised % nodeCount;
    const offset = roundStart + this.#nodeIds.indexOf(nodeId);
    return offset < promised ? offset + nodeCount : offset;
  }

  /**
   * Adds a segment, and returns the part that was new. Returns `undefined` if the
   * segment is a duplicate, or if its predecessor is missing. In the latter case,
   * the segment is buffered for `takeUnblockedSegment`.
   */
  add(segment: Segment): Segment | undefined {
    const promised = this.promisedOffset(segment.node);
    if (segment.from > promised) {
      this.#outOfOrderSegments.push(segment);
      return undefined;
    }
    if (segment.to <= promised) return undefined;
    const entries = segment.entries.filter(([offset]) => offset >= promised);
    this.#promisedOffsets.set(segment.node, segment.to);
    this.#pendingEntries.push(...entries);
    this.#extendCompletePrefix();
    return { ...segment, from: promised, entries };
  }

  /**
   * Removes and returns a buffered segment whose predecessor has arrived, if there
   * is one.
   */
  takeUnblockedSegment(): Segment | undefined {
    const index = this.#outOfOrderSegments.findIndex((segment) =>
      segment.from <= this.promisedOffset(segment.node)
    );
    if (index === -1) return undefined;
    return this.#outOfOrderSegments.splice(index, 1)[0];
  }

  /** Moves messages below the promises of all nodes to the complete prefix. */
  #extendCompletePrefix(): void {
    const end = Math.min(
      ...this.#nodeIds.map((nodeId) => this.promisedOffset(nodeId)),
    );
    // While a node is down, pending messages pile up. Don't scan them in vain.
    if (end === this.#completeEnd) return;
    this.#completeEnd = end;
    const complete = this.#pendingEntries.filter(([offset]) => offset < end);
    if (complete.length === 0) return;
    this.#pendingEntries = this.#pendingEntries.filter(([offset]) =>
      offset >= end
    );
    complete.sort(([a], [b]) => a - b);
    for (const entry of complete) this.#completePrefix.push(entry);
  }

  /**
   * Returns one poll's worth of messages from the complete prefix, starting at
   * `offset`.
   */
  readFrom(offset: number): readonly Entry[] {
    const start = this.#countEntriesBelow(offset);
    return this.#completePrefix.slice(start, start + MAX_POLL_ENTRIES);
  }

  /**
   * Counts the entries of the complete prefix below `offset`. This takes a binary
   * search, because offsets have gaps.
   */
  #countEntriesBelow(offset: number): number {
    let low = 0;
    let high = this.#completePrefix.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const [middleOffset] = this.#completePrefix[middle]!;
      if (middleOffset < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns the log as one segment for each node that has made a promise. Buffered
   * out-of-order segments are left out.
   */
  toSegments(key: string): Segment[] {
    const allEntries = [...this.#completePrefix, ...this.#pendingEntries];
    return [...this.#promisedOffsets].map(([nodeId, to]) => {
      const nodeIndex = this.#nodeIds.indexOf(nodeId);
      const entries = allEntries.filter(([offset]) =>
        offset % this.#nodeIds.length === nodeIndex
      );
      return { node: nodeId, key, from: 0, to, entries };
    });
  }
}
