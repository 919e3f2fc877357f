/** The simulation that a link describes. */
import {
  type LinkedRun,
  Random,
  type SimulationOptions,
  type Workload,
} from "../mod.ts";
import { callbacks } from "../../../protocols/solutions/callbacks.ts";
import { usesClient } from "../../maelstrom/workload.ts";
import { replica, REPLICATED, seededReplicas } from "./replicas.ts";
import type { Scenario } from "./scenario.ts";
import { SCENARIOS } from "./scenarios.ts";

/**
 * Leaves out some kinds of operations. The seed chooses them, each with a
 * probability of 20 %.
 */
export function withFewerKinds(workload: Workload, seed: number): Workload {
  const leftOut = new Map<string, boolean>();
  const isLeftOut = (f: string) => {
    const known = leftOut.get(f) ??
      new Random(seed, `without ${f}`).chance(0.2);
    leftOut.set(f, known);
    return known;
  };
  const generate: Workload["generate"] = (random, index, nodes, client) => {
    let operation = workload.generate(random, index, nodes, client);
    for (let i = 0; i < 20 && isLeftOut(operation.f); i++) {
      operation = workload.generate(random, index, nodes, client);
    }
    return operation;
  };
  return {
    ...workload,
    generate: usesClient(workload)
      ? generate
      : (random, index, nodes) => generate(random, index, nodes),
  };
}

/** Returns other nodes for a scenario whose seed would vary its own. Replicas keep their whole logs. */
function calm(
  { workload: name, hasDisks, hasPlainElections: plainElections }: LinkedRun,
): Scenario["setUp"] | undefined {
  if (name === "callbacks") return callbacks;
  if (!REPLICATED.has(name)) return undefined;
  return replica(name, { compactAfter: 1000, plainElections }, hasDisks);
}

/**
 * Returns the options of the simulation that a link describes.
 *
 * @param run The decoded link.
 * @throws {Error} There is no scenario with the link's workload.
 */
export function optionsOf(run: LinkedRun): SimulationOptions {
  const { workload: name, options, leavesOut = false, isCalm = false } = run;
  const scenario = Object.hasOwn(SCENARIOS, name) && SCENARIOS[name];
  if (!scenario) {
    throw new Error(
      `there is no workload '${name}': there are ${
        Object.keys(SCENARIOS).join(", ")
      }`,
    );
  }
  const { workload, checks } = scenario;
  const { setUp, crashes } = isCalm
    ? { ...scenario, setUp: calm(run) ?? scenario.setUp }
    : REPLICATED.has(name)
    ? seededReplicas(name, options)
    : scenario;
  return {
    ...options,
    ...{ setUp, crashes, checks },
    workload: leavesOut ? withFewerKinds(workload, options.seed) : workload,
  };
}
