/** Draws a run of a program in which the leader changes many times. */
import {
  drawElectionPlan,
  drawNodeCount,
  isElectionSeed,
  MIN_ELECTION_NODES,
} from "../../../testing/elections/draw_plan.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import { Random } from "../../../util/random.ts";
import { drawFaults, type RunSpace, type ScriptedRun } from "./draw_run.ts";

/** Fast nodes, because the plan's shortest reign lasts only a few ms. */
const BUSY_MS = [0.05, 0.2];
/** The faults that the user has added are spread over the time of this many elections. */
const FAULTY_ELECTIONS = 15;

/** Whether a seed is an election run, provided that the nodes talk to each other. */
export function mayForceElections(
  { test, lacksElections }: RunSpace,
  seed: number,
): boolean {
  return !lacksElections && isElectionSeed(seed) &&
    findWorkload(test.workload)?.keyOperations !== undefined &&
    test.nodeIds.length >= MIN_ELECTION_NODES;
}

/**
 * Returns the election run of a seed. Missing replies are normal there, so it
 * has no demands on availability, and sends no request again.
 *
 * @param electionMs The time that the program needs for an election, if known.
 */
export function drawElectionRun(
  { test, faults: kinds, fixed }: RunSpace,
  seed: number,
  electionMs?: number,
): ScriptedRun {
  const random = new Random(seed, "run");
  const nodeIds = test.nodeIds.slice(0, fixed.nodeCount ?? drawNodeCount(seed));
  const elections = drawElectionPlan(seed, {
    electionMs,
    restarts: kinds.includes("crash"),
  });
  const busyMs = random.pick(BUSY_MS);
  // With interleaving, each write stops a node, so a kill can come between its reply and its file.
  const interleaves = random.chance(0.5) ||
    elections.steps.some(({ kind }) => kind === "restart");
  const options = {
    ...test,
    seed,
    nodeIds,
    pace: { busyMs, interleaves },
    concurrency: nodeIds.length,
    isShort: true,
    forcesElections: true,
    availability: undefined,
    resends: false,
  };
  const periodMs = FAULTY_ELECTIONS * elections.electionMs;
  const faults = kinds.filter((kind) => kind !== "partition")
    .flatMap((kind) => drawFaults(options, kind, periodMs))
    .sort((a, b) => a.at - b.at);
  return { ...options, script: { requests: [], faults, elections } };
}
