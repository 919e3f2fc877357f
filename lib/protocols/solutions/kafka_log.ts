/** A node's copy of a log to which all nodes append without asking each other. */
import { type Entry, MAX_POLLED } from "./kafka_requests.ts";
import type { Segment } from "./kafka_updates.ts";

/**
 * Nodes own the offsets in turn: of three nodes, the second owns 1, 4, 7, … Each
 * segment that a node sends is also a promise to add nothing more below its end.
 * The part of the log below the promises of all nodes is complete, and can be read.
 */
export class Log {
  readonly #nodeIds: readonly string[];
  readonly #promised: Map<string, number> = new Map();
  /** Segments that arrived before an earlier one of the same node. */
  readonly #held: Segment[] = [];
  /** The messages of the complete part, in order of their offsets. */
  readonly #complete: Entry[] = [];
  /** All other messages. */
  #incomplete: Entry[] = [];

  constructor(nodeIds: readonly string[]) {
    this.#nodeIds = nodeIds;
  }

  /** Returns the offset below which all messages of a node are known. */
  promised(node: string): number {
    return this.#promised.get(node) ?? 0;
  }

  /** The highest promise of any node. */
  get end(): number {
    return Math.max(...this.#promised.values());
  }

  /** Returns the lowest offset that a node owns and may still use. */
  nextOffset(node: string): number {
    const count = this.#nodeIds.length;
    const promised = this.promised(node);
    const roundStart = promised - promised % count;
    const offset = roundStart + this.#nodeIds.indexOf(node);
    return offset < promised ? offset + count : offset;
  }

  /**
   * Adds a segment, or holds it back if the one before it is missing. Returns
   * the part that was added.
   */
  add(segment: Segment): Segment | undefined {
    const from = this.promised(segment.node);
    if (segment.from > from) {
      this.#held.push(segment);
      return undefined;
    }
    if (segment.to <= from) return undefined;
    const entries = segment.entries.filter(([offset]) => offset >= from);
    this.#promised.set(segment.node, segment.to);
    this.#incomplete.push(...entries);
    this.#extendComplete();
    return { ...segment, from, entries };
  }

  /** Removes and returns a held segment that can be added now. */
  releaseHeld(): Segment | undefined {
    const index = this.#held.findIndex(({ node, from }) =>
      from <= this.promised(node)
    );
    return index < 0 ? undefined : this.#held.splice(index, 1)[0];
  }

  /** Moves messages below the promises of all nodes to the complete part. */
  #extendComplete(): void {
    const end = Math.min(...this.#nodeIds.map((node) => this.promised(node)));
    const complete = this.#incomplete.filter(([offset]) => offset < end);
    if (complete.length === 0) return;
    this.#incomplete = this.#incomplete.filter(([offset]) => offset >= end);
    complete.sort(([a], [b]) => a - b);
    for (const entry of complete) this.#complete.push(entry);
  }

  /** Returns messages of the complete part from an offset on. */
  readFrom(offset: number): readonly Entry[] {
    // Offsets have gaps, so the first entry is found by binary search.
    let low = 0;
    let high = this.#complete.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const [middleOffset] = this.#complete[middle]!;
      if (middleOffset < offset) low = middle + 1;
      else high = middle;
    }
    return this.#complete.slice(low, low + MAX_POLLED);
  }

  /** Returns the whole log, as one segment for each node. */
  toSegments(key: string): Segment[] {
    const all = [...this.#complete, ...this.#incomplete];
    return [...this.#promised].map(([node, to]) => {
      const index = this.#nodeIds.indexOf(node);
      const entries = all.filter(([offset]) =>
        offset % this.#nodeIds.length === index
      );
      return { node, key, from: 0, to, entries };
    });
  }
}
