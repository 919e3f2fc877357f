/** The incarnations of nodes in a history: a node gets a new one when it restarts. */
import type { HistoryEntry } from "./history.ts";

/** Tells which processes of nodes survived until the end. */
export class Incarnations {
  readonly #last: Map<string, number> = new Map();

  /** Finds the last incarnation of each node. */
  constructor(history: readonly HistoryEntry[]) {
    for (const { node, incarnation = 0 } of history) {
      this.#last.set(node, Math.max(incarnation, this.#last.get(node) ?? 0));
    }
  }

  /** Whether the process that handled an operation survived until the end. */
  isLast({ node, incarnation }: HistoryEntry): boolean {
    return incarnation === this.#last.get(node);
  }

  /**
   * Groups operations by the process that handled them.
   *
   * @param entries Operations with an `incarnation`.
   */
  group(entries: readonly HistoryEntry[]): HistoryEntry[][] {
    const groups = new Map<string, HistoryEntry[]>();
    for (const entry of entries) {
      const key = `${entry.node} ${entry.incarnation}`;
      const group = groups.get(key);
      if (group) group.push(entry);
      else groups.set(key, [entry]);
    }
    return [...groups.values()];
  }
}
