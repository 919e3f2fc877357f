/**
 * Tells apart the processes that have run a node. Each restart begins a new
 * process, with a higher incarnation number and an empty memory.
 */
import { groupBy } from "../../util/group_by.ts";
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
}

/** Identifies the process that handled an operation. */
export function processOf({ node, incarnation }: HistoryEntry): string {
  return `${node} ${incarnation}`;
}

/** Groups the successful operations by their process, if that is known. */
export function confirmedByProcess(
  entries: readonly HistoryEntry[],
): Map<string, HistoryEntry[]> {
  const confirmed = entries.filter(({ status, incarnation }) =>
    status === "ok" && incarnation !== undefined
  );
  return groupBy(confirmed, processOf);
}
