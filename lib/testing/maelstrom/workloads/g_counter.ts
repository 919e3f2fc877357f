/** The workload `g-counter`. */
import type { Workload } from "../workload.ts";
import type { WorkloadOptions } from "../built_in.ts";
import { pnCounterTest, pnCounterWorkload } from "./pn_counter.ts";

/** The exclusive upper bound of a generated delta. */
const DELTA_LIMIT = 5;
/** The share of additions among the operations of a simulation. */
const SIMULATION_ADD_SHARE = 0.5;
/**
 * The share of reads in `gyre test`. Maelstrom generates `pn-counter` operations
 * and drops the negative additions, which leaves two reads per addition.
 */
const TEST_READ_SHARE = 2 / 3;

/**
 * The workload `g-counter`: a counter that only grows. At the end, every node
 * must have the right sum.
 */
export const gCounterWorkload: Workload = {
  ...pnCounterWorkload,
  generate: (random) =>
    random.chance(SIMULATION_ADD_SHARE)
      ? { f: "add", value: random.int(DELTA_LIMIT) }
      : { f: "read" },
};

/** Creates the `g-counter` workload for `gyre test`. */
export function gCounterTest(options: WorkloadOptions): Workload {
  return {
    ...pnCounterTest(options),
    generate: (random) =>
      random.chance(TEST_READ_SHARE)
        ? { f: "read" }
        : { f: "add", value: random.int(DELTA_LIMIT) },
  };
}
