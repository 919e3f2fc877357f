/** The history that a simulation shows to its user. */
import { copyData } from "../../../util/copy_data.ts";
import type { HistoryEntry } from "../../checkers/history.ts";

/**
 * A copy of a history that follows the original. The simulation never reads it, so
 * the user can't change a run through it. A new copy for each access would be too
 * slow for a condition that looks at the history before each step.
 */
export class HistoryMirror {
  readonly entries: HistoryEntry[] = [];
  readonly #copiesByOriginal: Map<HistoryEntry, HistoryEntry> = new Map();

  constructor(history: readonly HistoryEntry[]) {
    for (const entry of history) this.update(entry);
  }

  /** Copies an entry that is new, or has changed. */
  update(entry: HistoryEntry): void {
    const current = copyData(entry);
    const earlier = this.#copiesByOriginal.get(entry);
    if (earlier) {
      Object.assign(earlier, current);
    } else {
      this.#copiesByOriginal.set(entry, current);
      this.entries.push(current);
    }
  }
}
