/** Compares each read of a set with the previous read of the same node. */
import { canonical } from "../../util/canonical.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { HistoryEntry } from "./history.ts";

/** A read whose result is a list of a set's elements. */
export interface SetRead extends HistoryEntry {
  result: readonly unknown[];
}

/** Whether an operation returned a list. The caller must check that it is a read. */
export function hasListResult(entry: HistoryEntry): entry is SetRead {
  return Array.isArray(entry.result);
}

/**
 * The elements of a read, as canonical JSON, and how they differ from those of
 * the node's previous read.
 */
export interface ReadDiff {
  /**
   * The elements of the read. This set is reused, so it is valid only until the
   * node's next read.
   */
  readonly elements: ReadonlySet<string>;
  /** The node's previous read. */
  readonly previous: SetRead | undefined;
  /** Elements that the previous read lacks. */
  readonly added: readonly string[];
  /** Elements of the previous read that this one lacks. */
  readonly removed: readonly string[];
}

/** A distinct element of the set. */
interface SetElement {
  /** A sequential id, starting at 0, that indexes `NodeState.counts`. */
  readonly id: number;
  readonly json: string;
}

/** The latest read of one node. */
interface NodeState {
  read: SetRead | undefined;
  readonly elements: Set<string>;
  /** The items of the read in order, with any repetitions. */
  readonly items: SetElement[];
  /** The number of times that each element occurs in the read, by element id. */
  readonly counts: number[];
}

/**
 * Compares each read with the previous read from the same node. Most reads only
 * append to the previous result, so the common prefix is skipped. Serializing and
 * looking up every item of every read would dominate a simulation's run time.
 */
export class ReadDiffer {
  readonly #stateByNode = new Map<string, NodeState>();
  /**
   * The interned elements, keyed by canonical JSON. As a fast path, numbers are
   * used as keys directly.
   */
  readonly #internedElements = new Map<string | number, SetElement>();

  /**
   * Records `read` as its node's latest read, and returns how it differs from the
   * read that it replaces.
   */
  advance(read: SetRead): ReadDiff {
    const state = getOrInsert(this.#stateByNode, read.node, createNodeState);
    const previous = state.read;
    state.read = read;
    const prefixLength = previous
      ? commonPrefixLength(previous.result, read.result)
      : 0;
    const replaced = state.items.splice(prefixLength);
    // Add first, so that an element that has only moved never drops to a count of 0.
    const added = this.#addItems(state, read.result, prefixLength);
    const removed: string[] = [];
    for (const { id, json } of replaced) {
      const remainingCount = changeCount(state, id, -1);
      if (remainingCount === 0) removed.push(json);
    }
    for (const json of added) state.elements.add(json);
    for (const json of removed) state.elements.delete(json);
    return { elements: state.elements, previous, added, removed };
  }

  /**
   * Adds the items of a list from `start` on. Returns the elements that are new
   * to the node.
   */
  #addItems(
    state: NodeState,
    list: readonly unknown[],
    start: number,
  ): string[] {
    const added: string[] = [];
    for (let i = start; i < list.length; i++) {
      const element = this.#intern(list[i]);
      state.items.push(element);
      const count = changeCount(state, element.id, 1);
      const isFirstOccurrence = count === 1;
      if (isFirstOccurrence) added.push(element.json);
    }
    return added;
  }

  #intern(item: unknown): SetElement {
    const key = typeof item === "number" ? item : canonical(item);
    // This is a hot path, where `getOrInsert` would cost a closure per item.
    let element = this.#internedElements.get(key);
    if (element === undefined) {
      element = { id: this.#internedElements.size, json: String(key) };
      this.#internedElements.set(key, element);
    }
    return element;
  }
}

function createNodeState(): NodeState {
  return { read: undefined, elements: new Set(), items: [], counts: [] };
}

/** Changes an element's count, and returns the new count. */
function changeCount(
  { counts }: NodeState,
  id: number,
  change: 1 | -1,
): number {
  while (counts.length < id) counts.push(0); // an array with holes is slow
  const count = (counts[id] ?? 0) + change;
  counts[id] = count;
  return count;
}

/**
 * Compares items with `===`. Equal objects may end the prefix early, which only
 * costs time.
 */
function commonPrefixLength(
  a: readonly unknown[],
  b: readonly unknown[],
): number {
  const length = Math.min(a.length, b.length);
  let i = 0;
  while (i < length && a[i] === b[i]) i++;
  return i;
}
