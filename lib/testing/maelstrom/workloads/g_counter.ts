/** The workload `g-counter`. */
import type { Workload } from "../workload.ts";
import type { TestWorkload, WorkloadOptions } from "../test_workload.ts";
import { pnCounterTest, pnCounterWorkload } from "./pn_counter.ts";

/** The exclusive upper bound of a generated delta. */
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
 * Creates the `g-counter` workload for `gyre test`. Maelstrom generates
 * `pn-counter` operations and drops the negative additions, so two thirds of the
 * remaining operations are reads.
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
