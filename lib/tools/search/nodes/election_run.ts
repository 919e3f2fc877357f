/**
 * Turns half of the seeds of a user's module into election runs, if the workload
 * has them, and the nodes talk to each other. A proxy to a service has no leader
 * to lose, so its seeds keep their usual runs.
 */
import { checkRegisters } from "../../../testing/checkers/linearizability.ts";
import {
  drawNodeCount,
  isElectionSeed,
  MIN_ELECTION_NODES,
} from "../../../testing/elections/draw_plan.ts";
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import {
  forceElections,
  type HistoryEntry,
  type Latency,
  linKvWorkload,
  Simulation,
  type SimulationOptions,
  type TraceEvent,
  type Workload,
} from "../../../testing/sim/mod.ts";
import { trusted } from "../../../util/trusted.ts";
import { type Choices, LOW_LIMIT, type Planned } from "./plan.ts";
import { scenarioNamed } from "./scenario_named.ts";

/**
 * The latency that the network adds to the plan's own. It is short, so that the
 * plan decides when messages arrive, but the fault "slow" can still multiply it.
 */
const LATENCY: Latency = { distribution: "constant", meanMs: 0.5 };
/** The faults that the user has added are spread over the time of this many elections. */
const FAULTY_ELECTIONS = 15;
/** The time of an election is rounded up to a multiple of this, in ms. */
const ELECTION_STEP_MS = 1000;
/** The limit ends a trial whose nodes flood each other. The real run reports that. */
const MAX_TRIAL_EVENTS = 20_000;

/** Most keys are written once, so a lost write shows only as a missing key. */
const STRICT_LIN_KV: Workload = trusted({
  ...linKvWorkload,
  check: (history) =>
    checkRegisters(history, undefined, { checkRefusals: true }),
});

/** The behaviour of nodes on a healthy network. */
interface Trial {
  hasPeerMessages: boolean;
  /** The time of the first successful request, in ms. */
  servedAtMs: number | undefined;
}

type NodeClass = NonNullable<SimulationOptions["nodeClass"]>;

/**
 * Returns the seed's election run if it has one, and otherwise its usual run.
 *
 * @param trialClass The class of the nodes in the trial, which may hang like any run.
 */
export async function withElections(
  usual: Planned,
  choices: Choices,
  trialClass: NodeClass,
): Promise<Planned> {
  const operations = findWorkload(usual.workload)?.keyOperations;
  if (operations === undefined || !mayForceElections(choices)) return usual;
  const { hasPeerMessages, servedAtMs = 0 } = await playTrial(
    usual,
    trialClass,
  );
  if (!hasPeerMessages) return usual;

  const electionMs = ELECTION_STEP_MS *
    Math.max(1, Math.ceil(servedAtMs / ELECTION_STEP_MS));
  const { seed, needs = 1, faults: named } = choices;
  const { setUp, crashes, checks, nodeOptions, bytes } = usual.options;
  const faults = named
    ? usual.faults.filter((kind) => kind !== "partition")
    : [];
  const restarts = faults.includes("crash") && crashes !== "minority";
  const options: SimulationOptions = {
    seed,
    nodes: choices.nodes ?? Math.max(drawNodeCount(seed), needs),
    setUp,
    workload: chooseWorkload(usual),
    elections: forceElections({ ...operations, electionMs, restarts }),
    network: { latency: LATENCY },
    bytes: choices.bytes ? bytes : undefined,
    faults,
    durationMs: FAULTY_ELECTIONS * electionMs,
    crashes,
    checks,
    nodeOptions: named?.includes(LOW_LIMIT)
      ? { maxPending: nodeOptions?.maxPending }
      : {},
    onlyFaults: choices.onlyFaults,
    onlyOperations: choices.onlyOperations,
  };
  return { workload: usual.workload, faults, options };
}

function mayForceElections(choices: Choices): boolean {
  const { seed, node, challenge, faults, nodes = MIN_ELECTION_NODES } = choices;
  const allowsFaults = faults?.length !== 0;
  return node !== undefined && challenge === undefined && allowsFaults &&
    isElectionSeed(seed) && nodes >= MIN_ELECTION_NODES;
}

/** The checker of transactions needs no change: it already fails on a lost append. */
function chooseWorkload({ workload }: Planned): Workload {
  return workload === "lin-kv"
    ? STRICT_LIN_KV
    : scenarioNamed(workload).workload;
}

/**
 * Runs the nodes until they have talked to each other and served a request. The
 * trial is the same for all seeds. The real run reports any problem of the nodes.
 */
async function playTrial(usual: Planned, nodeClass: NodeClass): Promise<Trial> {
  const trial: Trial = { hasPeerMessages: false, servedAtMs: undefined };
  const simulation = new Simulation({
    seed: 0,
    nodes: MIN_ELECTION_NODES,
    setUp: usual.options.setUp,
    nodeClass,
    // The trial only measures, so it saves the time for a check.
    workload: trusted({ ...chooseWorkload(usual), check: () => [] }),
    checksSnapshots: false,
    recoveryMs: 0,
    quietMs: 0,
    maxEvents: MAX_TRIAL_EVENTS,
    onTrace(line) {
      const event: TraceEvent & Pick<Partial<HistoryEntry>, "status"> = JSON
        .parse(line);
      if (isSendToPeer(event)) trial.hasPeerMessages = true;
      if (event.status === "ok") trial.servedAtMs ??= event.t;
    },
  });
  const when = () => trial.hasPeerMessages && trial.servedAtMs !== undefined;
  await simulation.runUntil({ when }).catch(() => {});
  return trial;
}

function isSendToPeer({ e, src = "", dest = "" }: TraceEvent): boolean {
  const isNode = (id: string) => /^n\d+$/.test(id);
  return e === "send" && src !== dest && isNode(src) && isNode(dest);
}
