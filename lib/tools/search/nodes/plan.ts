/**
 * Plans the simulation of a seed: its workload, cluster and faults. The user's
 * flags fix some of these, and the rest are drawn at random from the seed.
 */
import { NODE_DEFAULTS } from "../../../core/node/options.ts";
import {
  type FaultKind,
  Simulation,
  type SimulationOptions,
  TOPOLOGY_SHAPES,
  type TopologyShape,
} from "../../../testing/sim/mod.ts";
import { decodeLink } from "../../../testing/sim/link.ts";
import {
  toSimulationOptions,
  withFewerKinds,
} from "../../../testing/sim/scenarios/linked_run.ts";
import {
  RAFT_WORKLOADS,
  seededReplicas,
} from "../../../testing/sim/scenarios/replicas.ts";
import type { Scenario } from "../../../testing/sim/scenarios/scenario.ts";
import {
  SCENARIOS,
  WITHOUT_DUPLICATION,
} from "../../../testing/sim/scenarios/scenarios.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { trusted } from "../../../util/trusted.ts";
import { loadWorkloadFile } from "../../modules/workload_file.ts";
import type { Demands } from "../judge.ts";
import { type ChallengeChoices, challengeOptions } from "./challenge.ts";
import {
  drawByteLimits,
  drawFaultKinds,
  drawLatency,
  drawLowLimit,
  drawOutline,
  drawSize,
  drawTimeouts,
  drawUseOfBytes,
  type Outline,
} from "./draws.ts";
import { load, type NodeModule, toModuleUrl } from "./load.ts";
import { withRoomForRaft } from "./room_for_raft.ts";
import { scenarioNamed } from "./scenario_named.ts";

/**
 * The fault that lowers `maxPending`. Only Gyre's own nodes get it without
 * being asked.
 */
export const LOW_LIMIT = "max-pending";
const LOW_MAX_PENDING = 10;

/** The number of clients in a run with many RPCs at once. */
const CROWDED_CLIENTS = 200;

const WORKLOAD_ADVICE =
  'use --workload NAME, or export const workload = "echo"';

/** The user's choices. The seed chooses the rest. */
export interface Choices {
  seed: number;
  workload?: string | undefined;
  /** The challenge, or the exercise of a workload's file. It replaces most of the seed's choices. */
  challenge?: ChallengeChoices | undefined;
  /** The demands on the runs of a challenge. */
  demands?: Demands;
  /**
   * The path or URL of a module with the nodes' code. By default, the
   * workload's own nodes run.
   */
  node?: string | undefined;
  /** The URL to load instead of `node`, if the runtime needs a translation. */
  nodeUrl?: string;
  nodes?: number | undefined;
  /** The number of healthy nodes that must make progress after the faults. */
  needs?: number | undefined;
  operations?: number | undefined;
  topology?: TopologyShape | undefined;
  faults?: readonly (FaultKind | typeof LOW_LIMIT)[] | undefined;
  /** Whether messages are sent as bytes. */
  bytes?: boolean | undefined;
  onlyFaults?: readonly number[] | undefined;
  onlyOperations?: readonly number[] | undefined;
  /** A link that defines the whole run. */
  replay?: string | undefined;
  /** Whether to run the seed twice, and compare the traces. */
  twice?: boolean | undefined;
  /**
   * The fraction of the limit on message floods that applies. The default is 1.
   */
  floodShare?: number | undefined;
}

/** The name of a workload that the node's module defines. */
export const CUSTOM = "custom";

/** A planned simulation. */
export interface Planned {
  /** The workload's name, or {@linkcode CUSTOM}. */
  workload: string;
  faults: readonly FaultKind[];
  options: SimulationOptions;
}

/** A workload with its faults and checks. */
interface NamedScenario extends Pick<Scenario, "faults" | "checks"> {
  name: string;
  workload: NonNullable<SimulationOptions["workload"]>;
}

/**
 * Chooses the workload: the one that the user has named, or else the one that
 * the user's module exports, or else the seed's.
 *
 * @throws {Error} The module exports no workload, or an unknown one.
 */
function chooseScenario(
  { seed, workload: named }: Choices,
  node: NodeModule | undefined,
  drawn: string,
): NamedScenario {
  const builtIn = (name: string) => {
    const { workload, ...scenario } = scenarioNamed(name);
    return {
      ...scenario,
      name,
      workload: trusted(withFewerKinds(workload, seed)),
    };
  };
  if (named !== undefined) return builtIn(named);
  if (node === undefined) return builtIn(drawn);
  const { setUp, workload } = node;
  if (workload === undefined) {
    throw new Error(`it exports no 'workload': ${WORKLOAD_ADVICE}`);
  }
  if (typeof workload === "string") {
    if (Object.hasOwn(SCENARIOS, workload)) return builtIn(workload);
    throw new Error(`there is no workload '${workload}': ${WORKLOAD_ADVICE}`);
  }
  try {
    new Simulation({ seed: 0, setUp, workload }); // checks the workload
  } catch (error) {
    throw new Error(`Invalid 'workload' export: ${errorMessage(error)}`);
  }
  // Unlike a built-in workload, this one doesn't get `withFewerKinds`. It may
  // have state, so it must not generate operations that are then left out.
  return { name: CUSTOM, workload, faults: WITHOUT_DUPLICATION };
}

/**
 * Plans the run of a seed. The seed also draws the values that the user has
 * fixed, so that fixing one value doesn't change the others. The kinds of
 * faults are the exception: they are drawn only if the user names none.
 *
 * @throws {Error} The node can't be loaded.
 */
export async function plan(choices: Choices): Promise<Planned> {
  if (choices.replay !== undefined) return await planReplay(choices.replay);
  const node = choices.node === undefined
    ? undefined
    : await load(choices.nodeUrl ?? toModuleUrl(choices.node));
  if (!choices.challenge) {
    const planned = planScenario(choices, node);
    if (!node) return planned;
    return { ...planned, options: await withRoomForRaft(planned.options) };
  }
  if (!node) throw new Error("A challenge needs the module of a node");
  const { workloadFile } = choices.challenge.test;
  if (workloadFile) await loadWorkloadFile(workloadFile);
  return planChallenge(choices, choices.challenge, node);
}

/** Plans a run without a challenge. The order of the draws must not change. */
function planScenario(choices: Choices, node: NodeModule | undefined): Planned {
  const { seed, needs } = choices;
  const drawn = drawOutline(seed);
  const scenario = chooseScenario(choices, node, drawn.workload);
  const workload = scenario.name;
  const outline = { ...drawn, workload };

  const { nodes, operations, burst } = drawSize(outline, seed);
  const latency = drawLatency(outline);
  const timeouts = drawTimeouts(outline, latency);
  const maxPending = chooseMaxPending(outline, choices);
  const faults = chooseFaults(outline, choices, scenario);
  const bytes = chooseBytes(outline, choices, nodes);
  const topology = outline.random.pick(TOPOLOGY_SHAPES);

  const basics = {
    seed,
    operations: choices.operations ?? operations,
    network: { latency },
  };
  const createOwnNodes = () =>
    RAFT_WORKLOADS.has(workload)
      ? seededReplicas(workload, basics)
      : scenarioNamed(workload);
  const { setUp, crashes } = node ?? createOwnNodes();
  return {
    workload,
    faults,
    options: {
      ...basics,
      setUp,
      workload: scenario.workload,
      nodes: choices.nodes ?? Math.max(nodes, needs ?? 1),
      ...(needs === undefined ? {} : { needs }),
      burst,
      ...(outline.isCrowded ? { clients: CROWDED_CLIENTS } : {}),
      bytes,
      faults,
      crashes,
      checks: scenario.checks,
      topology: choices.topology ?? topology,
      nodeOptions: { ...timeouts, maxPending },
      onlyFaults: choices.onlyFaults,
      onlyOperations: choices.onlyOperations,
    },
  };
}

function chooseMaxPending(outline: Outline, { node, faults }: Choices): number {
  const drewLow = drawLowLimit(outline);
  const isAskedFor = faults?.includes(LOW_LIMIT) ?? false;
  const isLow = isAskedFor || (drewLow && node === undefined);
  // Many requests at once that each need an RPC would all be refused.
  const mayBeFull = !outline.isCrowded || outline.workload === "callbacks";
  return isLow && mayBeFull ? LOW_MAX_PENDING : NODE_DEFAULTS.maxPending;
}

/** Returns the kinds of faults that the user has named, or else draws some. */
function chooseFaults(
  outline: Outline,
  { node, faults }: Choices,
  scenario: NamedScenario,
): FaultKind[] {
  if (faults) return faults.filter((kind) => kind !== LOW_LIMIT);
  // Gyre's own replicas detect duplicate requests, but a user's may not.
  const isUsersReplica = node !== undefined &&
    RAFT_WORKLOADS.has(scenario.name);
  const kinds = isUsersReplica ? WITHOUT_DUPLICATION : scenario.faults;
  return drawFaultKinds(outline, kinds);
}

/** Returns the limits on bytes, or `undefined` if messages are not sent as bytes. */
function chooseBytes(
  outline: Outline,
  choices: Choices,
  nodes: number,
): SimulationOptions["bytes"] {
  const limits = drawByteLimits(outline);
  const drewBytes = drawUseOfBytes(outline, nodes);
  const usesBytes = choices.bytes ?? drewBytes;
  return usesBytes ? limits : undefined;
}

function planChallenge(
  choices: Choices,
  challenge: ChallengeChoices,
  node: NodeModule,
): Planned {
  const { seed, faults = [], demands = { strict: false } } = choices;
  const kinds = faults.filter((kind) => kind !== LOW_LIMIT);
  const defaults = challengeOptions(challenge, seed, kinds, demands);
  const options: SimulationOptions = {
    ...defaults,
    setUp: node.setUp,
    crashes: node.crashes,
    nodes: choices.nodes ?? defaults.nodes,
    operations: choices.operations ?? defaults.operations,
    bytes: choices.bytes ? {} : undefined,
    onlyFaults: choices.onlyFaults,
    onlyOperations: choices.onlyOperations,
  };
  // A user's check may assume the exercise's nodes, so shrinking must keep them all.
  if (challenge.test.workloadFile) {
    options.needs = choices.nodes ?? defaults.nodes;
  }
  if (faults.includes(LOW_LIMIT)) {
    options.nodeOptions = { maxPending: LOW_MAX_PENDING };
  }
  return {
    workload: challenge.test.workload,
    faults: defaults.faults,
    options,
  };
}

/**
 * Plans the run of a link.
 *
 * @throws {Error} The link is invalid, its workload doesn't exist, or it
 * contains a node's code.
 */
export async function planReplay(link: string): Promise<Planned> {
  const run = await decodeLink(link);
  if (run.source !== undefined) {
    throw new Error(
      "it contains the code of a node, which only the playground runs. Save the code to a file and use --node",
    );
  }
  const options = toSimulationOptions(run);
  new Simulation(options); // checks the options
  const kinds = (options.faults ?? []).map((fault) =>
    typeof fault === "string" ? fault : fault.kind
  );
  return { workload: run.workload, faults: [...new Set(kinds)], options };
}
