/**
 * Plans simulations that mirror a challenge, with its nodes, faults and checks. The
 * exercise of a workload's file counts as a challenge here.
 */
import type {
  Finding,
  HistoryEntry,
} from "../../../testing/checkers/history.ts";
import type { Workload } from "../../../testing/maelstrom/workload.ts";
import { createWorkload } from "../../../testing/maelstrom/workloads.ts";
import { checkHistory, findHints } from "../../runner/conclusion.ts";
import type { TestOptions } from "../../runner/options.ts";
import {
  type FaultKind,
  Random,
  type SimulationOptions,
} from "../../../testing/sim/mod.ts";
import { trusted } from "../../../util/trusted.ts";
import { scenarioNamed } from "./scenario_named.ts";
import { type Demands, judgedFindings } from "../judge.ts";

/** The options of a challenge, after the user's changes. */
export interface ChallengeChoices {
  test: Omit<TestOptions, "seed">;
  /** The user's number of clients per node. Without it, the seed chooses. */
  clientsPerNode: number | undefined;
}

/** The probability that a run has a certain kind of fault. */
const FAULT_CHANCE = 0.6;

/**
 * Returns the options of a seed, except for the nodes' code.
 *
 * @param added The kinds of faults that the challenge doesn't have.
 */
export function challengeOptions(
  { test, clientsPerNode }: ChallengeChoices,
  seed: number,
  added: readonly FaultKind[],
  demands: Demands,
): Omit<SimulationOptions, "setUp"> & {
  nodes: number;
  operations: number;
  faults: FaultKind[];
} {
  const random = new Random(seed, "challenge");
  const challengeKinds = test.nemesis.map((kind) =>
    kind === "kill" ? "crash" : kind
  );
  const kinds = [...new Set([...challengeKinds, ...added])];
  const chosenClients = random.pick([1, 2, 4]);
  // A simulated node takes no time, so without latency it would have no races.
  const jitter = { distribution: "exponential", meanMs: 1 } as const;
  // Only the demand that every request succeeds is checked, because a share of
  // failures means little in a short run. A crashed node can't meet it.
  const needsFullAvailability = test.availability === 1 &&
    !kinds.includes("crash");
  const checked = {
    ...test,
    seed,
    availability: needsFullAvailability ? 1 : undefined,
  };
  return {
    seed,
    nodes: test.nodeIds.length,
    clientsPerNode: clientsPerNode ?? chosenClients,
    operations: random.pick([10, 20, 40, 120]),
    burst: random.pick([1, 3, 8]),
    // A fault lasts for up to 40 % of this time.
    durationMs: random.pick([500, 3000, 4 * test.nemesisIntervalMs]),
    quietMs: test.recoveryMs,
    network: { latency: test.latency.meanMs > 0 ? test.latency : jitter },
    topology: test.topology,
    faults: kinds.filter(() => random.chance(FAULT_CHANCE)),
    workload: () => withChecksOfPrograms(checked, demands),
  };
}

/** Returns the workload of a run, with the checks that a search of a program makes. */
function withChecksOfPrograms(test: TestOptions, demands: Demands): Workload {
  const checker = createWorkload(test.workload, test);
  const {
    checkStored: _checkStored,
    checkForHints: _checkForHints,
    ...requests
  } = checker.endsLikeMaelstrom ? toMaelstromRequests(test, checker) : checker;
  const check = (history: readonly HistoryEntry[]): Finding[] => {
    const findings = checkHistory(checker, history, test.availability);
    const hints = demands.strict ? findHints(checker, history) : [];
    return judgedFindings({ history, findings, hints }, demands);
  };
  // A user's workload makes its own copies.
  return trusted({ ...requests, repeatsFinal: true, check });
}

/**
 * Returns the simulator's form of a built-in workload, without the probes and the final
 * requests that Maelstrom lacks.
 */
function toMaelstromRequests(test: TestOptions, checker: Workload): Workload {
  const { probe: _probe, final, ...requests } =
    scenarioNamed(test.workload).workload;
  return checker.final && final ? { ...requests, final } : requests;
}
