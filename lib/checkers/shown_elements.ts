/** The elements in the successive reads of each node. */
import { canonical } from "../util/canonical.ts";
import type { HistoryEntry } from "./history.ts";

/** The elements of a read, as canonical JSON, and how they differ from those of the node's previous read. */
export interface ShownElements {
  /** The count of each element in the read. It changes with the node's next read. */
  readonly counts: ReadonlyMap<string, number>;
  /** Elements that the previous read lacks. */
  readonly added: readonly string[];
  /** Elements of the previous read that this one lacks. */
  readonly removed: readonly string[];
}

/**
 * Compares each read with the previous one of the same node. Most reads start
 * with all elements of the previous read, which are only compared. Looking up all
 * elements of all reads would take most of a simulation's time.
 */
export class ShownElementsByNode {
  readonly #last: Map<
    string,
    { list: readonly unknown[]; counts: Map<string, number> }
  > = new Map();

  /** Returns the elements of a read. */
  next({ node, result }: HistoryEntry): ShownElements {
    const { list: before, counts } = this.#last.get(node) ??
      { list: [], counts: new Map<string, number>() };
    const list = result as readonly unknown[];
    this.#last.set(node, { list, counts });
    const from = commonStart(before, list);
    const added: string[] = [];
    for (let i = from; i < list.length; i++) {
      const element = canonical(list[i]);
      const count = counts.get(element) ?? 0;
      if (count === 0) added.push(element);
      counts.set(element, count + 1);
    }
    const removed: string[] = [];
    for (let i = from; i < before.length; i++) {
      const element = canonical(before[i]);
      const count = counts.get(element)! - 1;
      if (count > 0) counts.set(element, count);
      else {
        counts.delete(element);
        removed.push(element);
      }
    }
    return { counts, added, removed };
  }
}

/** Returns the number of equal elements at the start of two lists. */
function commonStart(a: readonly unknown[], b: readonly unknown[]): number {
  const length = Math.min(a.length, b.length);
  let i = 0;
  while (i < length && a[i] === b[i]) i++;
  return i;
}
