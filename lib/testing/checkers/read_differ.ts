/** Compares each read of a set with the previous read of the same node. */
import { canonical } from "../../util/canonical.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { HistoryEntry } from "./history.ts";

/** A read whose result is a list of a set's elements. */
export interface SetRead extends HistoryEntry {
  result: readonly unknown[];
}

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
  readonly previous: HistoryEntry | undefined;
  /** Elements that the previous read lacks. */
  readonly added: readonly string[];
  /** Elements of the previous read that this one lacks. */
  readonly removed: readonly string[];
}

/** A distinct element of the set. */
interface SetElement {
  /** A number from 0, for use as an index. */
  readonly id: number;
  readonly json: string;
}

/** The latest read of one node. */
interface NodeState {
  read: SetRead | undefined;
  readonly elements: Set<string>;
  /** The items of the read in order, with any repetitions. */
  readonly items: SetElement[];
  /** The number of times that each element occurs in the read, by its id. */
  readonly counts: number[];
}

/**
 * Compares each read with the previous one of the same node. Most reads start with
 * all items of the previous one, so only the rest is converted and looked up. Doing
 * that for every item of every read would take most of a simulation's time.
 */
export class ReadDiffer {
  readonly #nodes = new Map<string, NodeState>();
  /** The elements by canonical JSON. A number is its own key, which is faster. */
  readonly #elements = new Map<string | number, SetElement>();

  /** Compares a read with the one of its node that was last passed to this method. */
  next(read: SetRead): ReadDiff {
    const node = getOrInsert(this.#nodes, read.node, createNodeState);
    const previous = node.read;
    node.read = read;
    const unchanged = previous
      ? commonPrefixLength(previous.result, read.result)
      : 0;
    const replaced = node.items.splice(unchanged);
    // Add first, so that an element that has only moved never drops to a count of 0.
    const added = this.#addItems(node, read.result, unchanged);
    const removed: string[] = [];
    for (const { id, json } of replaced) {
      if (changeCount(node, id, -1) === 0) removed.push(json);
    }
    for (const json of added) node.elements.add(json);
    for (const json of removed) node.elements.delete(json);
    return { elements: node.elements, previous, added, removed };
  }

  /** Adds the items of a list from `start` on. Returns the elements that are new to the node. */
  #addItems(
    node: NodeState,
    list: readonly unknown[],
    start: number,
  ): string[] {
    const added: string[] = [];
    for (let i = start; i < list.length; i++) {
      const element = this.#intern(list[i]);
      node.items.push(element);
      if (changeCount(node, element.id, 1) === 1) added.push(element.json);
    }
    return added;
  }

  #intern(item: unknown): SetElement {
    const key = typeof item === "number" ? item : canonical(item);
    let element = this.#elements.get(key);
    if (element === undefined) {
      element = { id: this.#elements.size, json: String(key) };
      this.#elements.set(key, element);
    }
    return element;
  }
}

function createNodeState(): NodeState {
  return { read: undefined, elements: new Set(), items: [], counts: [] };
}

/** Changes an element's count, and returns the new one. */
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

function commonPrefixLength(
  a: readonly unknown[],
  b: readonly unknown[],
): number {
  const length = Math.min(a.length, b.length);
  let i = 0;
  while (i < length && a[i] === b[i]) i++;
  return i;
}
