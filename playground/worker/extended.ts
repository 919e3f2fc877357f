/**
 * Makes a simulated run longer, so that the user can continue it past its end.
 */
import { planAllFaults } from "../../lib/testing/sim/cluster/fault_plan.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import { SIMULATION_DEFAULTS } from "../../lib/testing/sim/options.ts";
import { activeUntil, lengthen } from "../runs.ts";

/**
 * Returns a longer version of a run. Everything up to the original's {@linkcode
 * activeUntil} stays the same.
 *
 * @param untilMs Clients send requests at least until this time, in ms.
 */
export function extendRun(run: LinkedRun, untilMs: number): LinkedRun {
  const { faults = [] } = run.options;
  const durationMs = activeUntil(run.options);
  // A whole factor keeps the interval between requests the same.
  const options = lengthen(run.options, Math.ceil(untilMs / durationMs));
  // A longer run would draw different random faults, so list the original's
  // faults explicitly.
  if (faults.length > 0) {
    const { nodes = SIMULATION_DEFAULTS.nodes } = options;
    const nodeIds = Array.from({ length: nodes }, (_, i) => `n${i}`);
    const original = toSimulationOptions(run);
    options.faults = planAllFaults(original, nodeIds, durationMs, 0).faults;
  }
  return { ...run, options };
}
