/** Makes a run longer. */
import { planAllFaults } from "../../lib/testing/sim/cluster/fault_plan.ts";
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { activeUntil } from "../runs.ts";

// The simulator's defaults.
const DEFAULT_OPERATIONS = 100;
const DEFAULT_NODES = 3;

/**
 * Makes a run longer. Everything up to its {@linkcode activeUntil} stays the same.
 *
 * @param untilMs The time until which clients send requests, at least, in ms.
 */
export function extendRun(run: LinkedRun, untilMs: number): LinkedRun {
  const { operations = DEFAULT_OPERATIONS, faults = [] } = run.options;
  const durationMs = activeUntil(run.options);
  // A whole factor keeps the interval between requests the same.
  const factor = Math.ceil(untilMs / durationMs);
  const options = {
    ...run.options,
    operations: operations * factor,
    durationMs: durationMs * factor,
  };
  // A longer run would draw other random faults, so the present ones are written out.
  if (faults.length > 0) {
    const { nodes = DEFAULT_NODES } = options;
    const nodeIds = Array.from({ length: nodes }, (_, i) => `n${i}`);
    const original = toSimulationOptions(run);
    options.faults = planAllFaults(original, nodeIds, durationMs, 0).faults;
  }
  return { ...run, options };
}
