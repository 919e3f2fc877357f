/**
 * Distinguishes the processes that have run a node. Each restart begins a new
 * process, with a higher incarnation number and no in-memory state.
 */
import { groupBy } from "../../util/group_by.ts";
import type { HistoryEntry } from "./history.ts";

/** Determines which node processes survived until the end of a run. */
export class Incarnations {
  readonly #lastIncarnationByNode = new Map<string, number>();

  /** Finds the last incarnation of each node that appears in `history`. */
  constructor(history: readonly HistoryEntry[]) {
    for (const { node, incarnation = 0 } of history) {
      this.#lastIncarnationByNode.set(
        node,
        Math.max(incarnation, this.#lastIncarnationByNode.get(node) ?? 0),
      );
    }
  }

  /**
   * Whether the process that handled an operation is its node's last in the
   * history. Returns false if the node restarted during the operation.
   */
  processSurvived({ node, incarnation }: HistoryEntry): boolean {
    return incarnation === this.#lastIncarnationByNode.get(node);
  }
}

/**
 * Returns a map key for the node process that handled an operation. It is unrelated
 * to `entry.process`, which identifies the client.
 */
export function processOf({ node, incarnation }: HistoryEntry): string {
  return `${node} ${incarnation}`;
}

/**
 * Groups the successful operations by node process. Skips operations during which
 * the node restarted, because their process is unknown.
 */
export function confirmedByProcess(
  entries: readonly HistoryEntry[],
): Map<string, HistoryEntry[]> {
  const confirmed = entries.filter(({ status, incarnation }) =>
    status === "ok" && incarnation !== undefined
  );
  return groupBy(confirmed, processOf);
}
