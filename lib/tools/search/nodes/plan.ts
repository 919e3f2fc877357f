/**
 * Plans the simulation of a seed: its workload, cluster and faults. The user's
 * flags fix some of these, and the rest are drawn at random from the seed.
 */
import { NODE_DEFAULTS, type NodeOptions } from "../../../core/node/options.ts";
import {
  type BytesOptions,
  decodeLink,
  type FaultKind,
  type Latency,
  Random,
  Simulation,
  type SimulationOptions,
  TOPOLOGY_SHAPES,
  type TopologyShape,
} from "../../../testing/sim/mod.ts";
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
import type { Demands } from "../judge.ts";
import { type ChallengeChoices, challengeOptions } from "./challenge.ts";
import { load, type NodeModule, toModuleUrl } from "./load.ts";
import { scenarioNamed } from "./scenario_named.ts";

/**
 * The maximum length of a message in bytes, unless its workload has longer
 * ones.
 */
const USUAL_MESSAGE_BYTES = 1024;
/**
 * The maximum length of a message in bytes, for workloads with long messages.
 * This is no field of a scenario, because users spread scenarios into a
 * simulation's options.
 */
const LONG_MESSAGES: Readonly<Record<string, number>> = {
  "g-set": 16_384,
  broadcast: 16_384,
  "txn-list-append": 40_000,
  "txn-list-append-proxy": 32_768,
  "txn-rw-register": 16_384,
  kafka: 32_768,
  "lin-kv": 40_000,
  "kafka-raft": 40_000,
  "txn-rw-register-raft": 40_000,
};

/**
 * The fault that lowers `maxPending`. Only Gyre's own nodes get it without
 * being asked.
 */
export const LOW_LIMIT = "max-pending";
const LOW_MAX_PENDING = 10;

/** The probabilities of a seed's draws. */
const CHANCES = {
  crowded: 0.02,
  /** This applies to each kind of fault. */
  fault: 0.4,
  bytes: 0.25,
  bytesIfCrowded: 0.6,
  sevenNodes: 0.1,
  manyOperations: 0.1,
  rareReaps: 0.2,
  exactDeadlines: 0.5,
  lowLimit: 0.2,
};
const CROWDED_CLIENTS = 200;

/** The user's choices. The seed chooses the rest. */
export interface Choices {
  seed: number;
  workload?: string | undefined;
  /** The challenge. It replaces most of the seed's choices. */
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
    return { ...scenario, name, workload: withFewerKinds(workload, seed) };
  };
  if (named !== undefined) return builtIn(named);
  if (node === undefined) return builtIn(drawn);
  const { setUp, workload } = node;
  if (typeof workload === "string" && Object.hasOwn(SCENARIOS, workload)) {
    return builtIn(workload);
  }
  if (workload === undefined || typeof workload === "string") {
    const reason = workload === undefined
      ? "it exports no 'workload'"
      : `there is no workload '${workload}'`;
    throw new Error(
      `${reason}: use --workload NAME, or export const workload = "echo"`,
    );
  }
  try {
    new Simulation({ seed: 0, setUp, workload }); // checks the workload
  } catch (error) {
    throw new Error(`Invalid 'workload' export: ${errorMessage(error)}`);
  }
  // A user's workload may have state, so it must not generate operations that
  // are then left out.
  return { name: CUSTOM, workload, faults: WITHOUT_DUPLICATION };
}

/** The first draws for a seed's run, on which the later ones depend. */
interface Outline {
  /**
   * The source of the later draws. Reordering them changes every seed's run.
   */
  random: Random;
  workload: string;
  /**
   * Whether the run has many RPCs at once, whose replies arrive as they expire.
   * Then the table of pending RPCs has several segments, and the reaper needs
   * many slices.
   */
  isCrowded: boolean;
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
  if (!choices.challenge) return planScenario(choices, node);
  if (!node) throw new Error("A challenge needs the module of a node");
  return planChallenge(choices, choices.challenge, node);
}

function planScenario(choices: Choices, node: NodeModule | undefined): Planned {
  const { seed, needs } = choices;
  const random = new Random(seed, "scenario");
  const anyWorkload = random.pick(Object.keys(SCENARIOS));
  const isCrowded = random.chance(CHANCES.crowded);
  const drawnWorkload = isCrowded ? "callbacks" : anyWorkload;
  const scenario = chooseScenario(choices, node, drawnWorkload);
  const workload = scenario.name;
  const isReplicated = RAFT_WORKLOADS.has(workload);
  const outline = { random, workload, isCrowded };

  const { nodes, operations, burst } = drawSize(outline, seed);
  const latency = drawLatency(outline);
  const timeouts = drawTimeouts(outline, latency);
  const maxPending = drawMaxPending(outline, choices);
  // Users' nodes may not detect duplicate requests.
  const kinds = isReplicated && node ? WITHOUT_DUPLICATION : scenario.faults;
  const faults = choices.faults?.filter((kind) => kind !== LOW_LIMIT) ??
    drawFaultKinds(outline, kinds);
  const byteLimits = drawByteLimits(outline);
  const drewBytes = drawUseOfBytes(outline, nodes);
  const usesBytes = choices.bytes ?? drewBytes;
  const topology = random.pick(TOPOLOGY_SHAPES);

  const linked = {
    seed,
    operations: choices.operations ?? operations,
    network: { latency },
  };
  const createOwnNodes = () =>
    isReplicated ? seededReplicas(workload, linked) : scenarioNamed(workload);
  const { setUp, crashes } = node ?? createOwnNodes();
  return {
    workload,
    faults,
    options: {
      ...linked,
      setUp,
      workload: scenario.workload,
      nodes: choices.nodes ?? Math.max(nodes, needs ?? 1),
      ...(needs === undefined ? {} : { needs }),
      burst,
      ...(isCrowded ? { clients: CROWDED_CLIENTS } : {}),
      bytes: usesBytes ? byteLimits : undefined,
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

function drawLatency({ random, isCrowded }: Outline): Latency {
  return {
    distribution: random.pick(["constant", "uniform", "exponential"]),
    meanMs: random.pick(isCrowded ? [20, 50, 100] : [0, 1, 5, 20, 100]),
  };
}

/** Draws whether messages are sent as bytes. */
function drawUseOfBytes(
  { random, isCrowded }: Outline,
  nodes: number,
): boolean {
  const chance = isCrowded ? CHANCES.bytesIfCrowded : CHANCES.bytes;
  // With seven nodes, a seed with bytes would take as long as thirty others.
  return random.chance(chance) && nodes < 7;
}

/** Draws some of `kinds`. A crowded run always gets "busy", if that is among them. */
function drawFaultKinds(
  { random, isCrowded }: Outline,
  kinds: readonly FaultKind[],
): FaultKind[] {
  return kinds.filter((kind) =>
    random.chance(CHANCES.fault) || (isCrowded && kind === "busy")
  );
}

function drawSize(
  { random, workload, isCrowded }: Outline,
  seed: number,
): { nodes: number; operations: number; burst: number } {
  const nodes = 1 + random.int(5);
  const fewOperations = 20 + random.int(131);
  if (isCrowded) {
    return { nodes: Math.ceil(nodes / 3), operations: 3000, burst: 3000 };
  }
  const hasSeven = RAFT_WORKLOADS.has(workload) &&
    new Random(seed, "seven").chance(CHANCES.sevenNodes);
  return {
    nodes: hasSeven ? 7 : nodes,
    operations: random.chance(CHANCES.manyOperations) ? 1000 : fewOperations,
    burst: random.pick([1, 1, 1, 30, 200]),
  };
}

function drawTimeouts(
  { random, workload, isCrowded }: Outline,
  { distribution, meanMs }: Latency,
): Pick<NodeOptions, "rpcTimeoutMs" | "reapIntervalMs" | "inputGraceMs"> {
  const patientMs = random.pick(isCrowded ? [100] : [100, 500, 2000, 2000.5]);
  const reapIntervalMs = random.chance(CHANCES.rareReaps) ? 500 : undefined;
  const inputGraceMs = random.pick([2000, 2000, 20]);
  // With constant latencies and rare reaps, replies arrive exactly at their
  // deadlines.
  const isExact = random.chance(CHANCES.exactDeadlines) &&
    reapIntervalMs !== undefined &&
    distribution === "constant" && meanMs > 0;
  // With a shorter timeout, requests that need RPCs might never succeed.
  const leastMs = workload === "callbacks" ? 0 : 5 * meanMs;
  const rpcTimeoutMs = isExact ? 2 * meanMs : Math.max(patientMs, leastMs);
  return { rpcTimeoutMs, reapIntervalMs, inputGraceMs };
}

function drawMaxPending(
  { random, workload, isCrowded }: Outline,
  { node, faults }: Choices,
): number {
  const drewLow = random.chance(CHANCES.lowLimit);
  const isAskedFor = faults?.includes(LOW_LIMIT) ?? false;
  const isLow = isAskedFor || (drewLow && node === undefined);
  // Many requests at once that each need an RPC would all be refused.
  const mayBeFull = !isCrowded || workload === "callbacks";
  return isLow && mayBeFull ? LOW_MAX_PENDING : NODE_DEFAULTS.maxPending;
}

function drawByteLimits(
  { random, workload, isCrowded }: Outline,
): BytesOptions {
  const messageBytes = LONG_MESSAGES[workload] ?? USUAL_MESSAGE_BYTES;
  // There must be room for replies to all clients of a crowded run. Otherwise
  // some might never get one.
  const tight = isCrowded ? 40_000 : 2 * messageBytes;
  const maxOutputBytes = random.pick([tight, 524_288]);
  return { maxLineBytes: 70_000, maxOutputBytes };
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
