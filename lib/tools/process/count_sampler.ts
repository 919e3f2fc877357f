/**
 * Finds out when the lines of a compiled program ran. It reads the program's
 * counters whenever the program pauses, so the program needs no clock.
 */
import { groupBy } from "../../util/group_by.ts";
import type {
  Counters,
  LineCount,
  LineCounts,
} from "../languages/shared/observer.ts";

/** A block of counters, and the facts about them at the last sample. */
interface Sampled {
  counters: Counters;
  values: BigUint64Array;
  entries: (LineCount & { file: string })[];
}

/** Follows the counters of one process. */
export class CountSampler {
  /** It is empty once a sample has failed, because the counts may have grown since. */
  #blocks: readonly Sampled[];

  constructor(blocks: readonly Counters[]) {
    this.#blocks = blocks.map((counters) => ({
      counters,
      values: new BigUint64Array(counters.lines.length),
      entries: counters.lines.map((place) => ({ ...place, count: 0 })),
    }));
  }

  /** Records that the lines whose counts have grown since the last sample ran at a time. */
  sample(ms: number): void {
    for (const block of this.#blocks) {
      const values = block.counters.read();
      if (values === undefined) {
        this.#blocks = [];
        return;
      }
      for (let i = 0; i < values.length; i++) {
        if (values[i] === block.values[i]) continue;
        const entry = block.entries[i]!;
        entry.count = Number(values[i]);
        entry.firstMs ??= ms;
        entry.lastMs = ms;
      }
      block.values = values;
    }
  }

  /** Returns the counts at the last sample, or `undefined` if there are none. */
  counts(): LineCounts[] | undefined {
    if (this.#blocks.length === 0) return undefined;
    const entries = this.#blocks.flatMap(({ entries }) => entries);
    return [...groupBy(entries, ({ file }) => file)].map(([file, group]) => ({
      file,
      lines: group.map(({ file: _, ...count }) => count),
    }));
  }
}
