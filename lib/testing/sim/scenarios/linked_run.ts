/**
 * Turns a decoded link, such as one from the playground, into the options of a
 * simulation.
 */
import { Random, type SimulationOptions, type Workload } from "../mod.ts";
import type { LinkedRun } from "../link.ts";
import { callbacks } from "../../../protocols/solutions/callbacks.ts";
import { memoized } from "../../../util/memoized.ts";
import { usesClient } from "../../maelstrom/workload.ts";
import {
  createReplicaSetUp,
  RAFT_WORKLOADS,
  seededReplicas,
} from "./replicas.ts";
import type { Scenario, SetUp } from "./scenario.ts";
import { SCENARIOS } from "./scenarios.ts";

/** The probability that any given kind of operation is left out. */
const LEAVE_OUT_PROBABILITY = 0.2;
/** The maximum number of redraws per operation. A seed may leave out every kind. */
const MAX_REDRAWS = 20;
/**
 * The compaction threshold with `isCalm`: high enough that a short run keeps
 * its whole log.
 */
const CALM_COMPACT_AFTER = 1000;

/**
 * Returns a workload that leaves out some kinds of operation, chosen by the seed.
 * Such a kind still occurs if `MAX_REDRAWS` redraws find no other.
 */
export function withFewerKinds(workload: Workload, seed: number): Workload {
  const isLeftOut = memoized((kind: string) =>
    new Random(seed, `without ${kind}`).chance(LEAVE_OUT_PROBABILITY)
  );
  const generate: Workload["generate"] = (random, index, nodes, client) => {
    let operation = workload.generate(random, index, nodes, client);
    for (let i = 0; i < MAX_REDRAWS && isLeftOut(operation.f); i++) {
      operation = workload.generate(random, index, nodes, client);
    }
    return operation;
  };
  if (usesClient(workload)) return { ...workload, generate };
  // `usesClient` inspects the arity of `generate`, so the wrapper must preserve
  // it.
  return {
    ...workload,
    generate: (random, index, nodes) => generate(random, index, nodes),
  };
}

/**
 * Returns the options of the simulation that a link describes.
 *
 * @param run The decoded link.
 * @throws {Error} There is no scenario with the link's workload.
 */
export function toSimulationOptions(run: LinkedRun): SimulationOptions {
  const { options, leavesOut: omitsSomeKinds } = run;
  const scenario = findScenario(run.workload);
  const { workload, checks } = scenario;
  const { setUp, crashes } = chooseImplementation(run, scenario);
  return {
    ...options,
    setUp,
    crashes,
    checks,
    workload: omitsSomeKinds
      ? withFewerKinds(workload, options.seed)
      : workload,
  };
}

function findScenario(name: string): Scenario {
  const scenario = Object.hasOwn(SCENARIOS, name) ? SCENARIOS[name] : undefined;
  if (scenario !== undefined) return scenario;
  const names = Object.keys(SCENARIOS).join(", ");
  throw new Error(`there is no workload '${name}': there are ${names}`);
}

function chooseImplementation(
  run: LinkedRun,
  scenario: Scenario,
): Pick<Scenario, "setUp" | "crashes"> {
  const { workload, options, isCalm } = run;
  if (isCalm) return { ...scenario, setUp: createCalmSetUp(run, scenario) };
  if (RAFT_WORKLOADS.has(workload)) return seededReplicas(workload, options);
  return scenario;
}

/**
 * Returns the set-up function for "calm" nodes, which run without random
 * timeouts or extra elections.
 */
function createCalmSetUp(
  run: LinkedRun,
  scenario: Scenario,
): SetUp {
  // The scenario's own set-up may pick `callbacksWithPromises`, whose timeouts
  // are random.
  if (run.workload === "callbacks") return callbacks;
  if (!RAFT_WORKLOADS.has(run.workload)) return scenario.setUp;
  return createReplicaSetUp(run.workload, {
    compactAfter: CALM_COMPACT_AFTER,
    plainElections: run.hasPlainElections,
    hasDisk: run.hasDisks,
  });
}
