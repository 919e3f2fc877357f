/** Looks up the simulator's scenario for a workload. */
import type { Scenario } from "../../../testing/sim/scenarios/scenario.ts";
import { SCENARIOS } from "../../../testing/sim/scenarios/scenarios.ts";

/**
 * Returns the scenario that simulates a workload.
 *
 * @throws {Error} The simulator has no such workload.
 */
export function scenarioNamed(name: string): Scenario {
  const scenario = Object.hasOwn(SCENARIOS, name) ? SCENARIOS[name] : undefined;
  if (!scenario) throw new Error(`There is no workload '${name}'`);
  return scenario;
}
