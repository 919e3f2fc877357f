/** The workload `g-counter`. */
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { pnCounterTest, pnCounterWorkload } from "./pn_counter.ts";

/** Additions are at least 0, and less than this. */
const DELTA_LIMIT = 5;

/**
 * The workload `g-counter`: a counter that only grows. At the end, every node
 * must have the right sum.
 */
export const gCounterWorkload: Workload = {
  ...pnCounterWorkload,
  generate: (random) =>
    random.chance(0.5)
      ? { f: "add", value: random.int(DELTA_LIMIT) }
      : { f: "read" },
};

/**
 * The workload as `gyre test` runs it. Maelstrom drops the negative additions
 * of `pn-counter`, so two thirds are reads.
 */
export function gCounterTest(options: WorkloadOptions): TestWorkload {
  return {
    ...pnCounterTest(options),
    generate: (random) =>
      random.chance(2 / 3)
        ? { f: "read" }
        : { f: "add", value: random.int(DELTA_LIMIT) },
  };
}
