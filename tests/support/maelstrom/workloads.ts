/** Helpers for tests of single workloads. */
import type { WorkloadOptions } from "../../../lib/testing/maelstrom/built_in.ts";
import type {
  Workload,
  WorkloadClient,
} from "../../../lib/testing/maelstrom/workload.ts";
import { createWorkload } from "../../../lib/testing/maelstrom/workloads.ts";
import { Random } from "../../../lib/util/random.ts";
import { historyOf, type Step } from "../checkers/history.ts";

export const OPTIONS: WorkloadOptions = {
  nodeIds: ["n0", "n1"],
  concurrency: 4,
  seed: 1,
  consistencyModels: ["serializable"],
  keyCount: 2,
  maxTxnLength: 4,
  maxWritesPerKey: 2,
};

export function create(
  name: string,
  options: Partial<WorkloadOptions> = {},
): Workload {
  return createWorkload(name, { ...OPTIONS, ...options });
}

export function client(id: string, ...steps: Step[]): WorkloadClient {
  return { id, node: "n0", history: historyOf(steps) };
}

/** Returns a generator that draws these fractions in turn, and then always 0.99. */
export function draws(...fractions: number[]): Random {
  const random = new Random(0, "unused");
  random.fraction = () => fractions.shift() ?? 0.99;
  random.chance = (probability) => random.fraction() < probability;
  random.int = (limit) => Math.floor(random.fraction() * limit);
  return random;
}
