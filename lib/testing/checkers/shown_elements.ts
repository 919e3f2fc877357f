/** The elements in the successive reads of each node. */
import { canonical } from "../../util/canonical.ts";
import type { HistoryEntry } from "./history.ts";

/** The elements of a read, as canonical JSON, and how they differ from those of the node's previous read. */
export interface ShownElements {
  /** The elements of the read. They change with the node's next read. */
  readonly elements: ReadonlySet<string>;
  /** The node's previous read. */
  readonly previous: HistoryEntry | undefined;
  /** Elements that the previous read lacks. */
  readonly added: readonly string[];
  /** Elements of the previous read that this one lacks. */
  readonly removed: readonly string[];
}

/** The last read of a node. */
interface LastRead {
  read: HistoryEntry | undefined;
  readonly elements: Set<string>;
  /** The id of each item in the read. */
  readonly ids: number[];
  /** By id: the number of those items in the read. */
  readonly counts: number[];
}

/**
 * Compares each read with the previous one of the same node. Most reads start
 * with all elements of the previous read, which are only compared. Looking up all
 * elements of all reads would take most of a simulation's time.
 */
export class ShownElementsByNode {
  readonly #last: Map<string, LastRead> = new Map();
  /** The ids of the elements, by their canonical JSON. A number is its own key, which is faster. */
  readonly #ids: Map<string | number, number> = new Map();
  /** By id: the canonical JSON. */
  readonly #texts: string[] = [];

  /** Returns the elements of a read. */
  next(read: HistoryEntry): ShownElements {
    const last: LastRead = this.#last.get(read.node) ??
      { read: undefined, elements: new Set(), ids: [], counts: [] };
    this.#last.set(read.node, last);
    const { read: previous, elements, ids, counts } = last;
    last.read = read;
    const list = read.result as readonly unknown[];
    const from = commonStart(previous?.result as unknown[] ?? [], list);
    const replaced = ids.splice(from);
    const added = this.#count(list, from, last);
    const removed = replaced.filter((id) => --counts[id]! === 0)
      .map((id) => this.#texts[id]!);
    for (const element of added) elements.add(element);
    for (const element of removed) elements.delete(element);
    return { elements, previous, added, removed };
  }

  /** Adds the items of a list from an index on. Returns the new elements. */
  #count(
    list: readonly unknown[],
    from: number,
    { ids, counts }: LastRead,
  ): string[] {
    const added: string[] = [];
    for (let i = from; i < list.length; i++) {
      const id = this.#idOf(list[i]);
      ids.push(id);
      while (counts.length <= id) counts.push(0);
      if (counts[id]!++ === 0) added.push(this.#texts[id]!);
    }
    return added;
  }

  #idOf(value: unknown): number {
    const key = typeof value === "number" ? value : canonical(value);
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.#texts.push(String(key)) - 1;
      this.#ids.set(key, id);
    }
    return id;
  }
}

/** Returns the number of equal elements at the start of two lists. */
function commonStart(a: readonly unknown[], b: readonly unknown[]): number {
  const length = Math.min(a.length, b.length);
  let i = 0;
  while (i < length && a[i] === b[i]) i++;
  return i;
}
