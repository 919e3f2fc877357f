/** Makes a run longer. */
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import { planAllFaults } from "../../lib/testing/sim/cluster/fault_plan.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { activeUntil } from "../runs.ts";

/**
 * Makes a run longer. Everything up to its {@linkcode activeUntil} stays the same.
 *
 * @param untilMs The time until which clients send requests, at least, in ms.
 */
export function extended(run: LinkedRun, untilMs: number): LinkedRun {
  const { options } = run;
  const { operations = 100, nodes = 3, faults = [] } = options;
  const durationMs = activeUntil(options);
  const times = Math.ceil(untilMs / durationMs);
  const nodeIds = Array.from({ length: nodes }, (_, i) => `n${i}`);
  // Random faults would be others in a longer run.
  const planned = faults.length === 0 ? {} : {
    faults:
      planAllFaults(toSimulationOptions(run), nodeIds, durationMs, 0).faults,
  };
  return {
    ...run,
    options: {
      ...options,
      ...planned,
      operations: operations * times,
      durationMs: durationMs * times,
    },
  };
}
