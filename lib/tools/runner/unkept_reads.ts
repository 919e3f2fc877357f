/**
 * Summarizes the reads of a set whose results are too many to keep. The stable
 * latencies need only two reads for each value, so the summary grows with the
 * values, and not with the reads.
 */
import type { HistoryEntry } from "../../testing/checkers/history.ts";
import type { Sightings } from "../../testing/checkers/propagation.ts";
import type { SetRead } from "../../testing/checkers/read_differ.ts";
import { canonical } from "../../util/canonical.ts";

/** Finds the first read that has each added value, and the last one that lacks it. */
export class UnkeptReads {
  /** The sightings of each value, by the operation that has added it. */
  readonly sightings: Map<HistoryEntry, Sightings> = new Map();
  /** The number of operations that have been searched for additions. */
  #searchedCount = 0;

  /**
   * Records a read at the moment when it ends.
   *
   * @param history All operations so far, in the order in which they were sent.
   */
  add(read: SetRead, history: readonly HistoryEntry[]): void {
    for (const entry of history.slice(this.#searchedCount)) {
      if (entry.f === "add") this.sightings.set(entry, {});
    }
    this.#searchedCount = history.length;
    const elements = new Set(read.result.map(toKey));
    for (const [add, found] of this.sightings) {
      if (elements.has(toKey(add.value))) {
        found.firstRead ??= read;
      } else if (read.invokedAt > (found.lastMiss?.invokedAt ?? -Infinity)) {
        found.lastMiss = read;
      }
    }
  }
}

/** Most values are numbers, which are much faster to compare than their JSON. */
function toKey(value: unknown): number | string {
  return typeof value === "number" ? value : canonical(value);
}
