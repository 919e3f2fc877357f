/**
 * Draws the settings of a simulation from its seed. Reordering the draws, or
 * skipping one, changes every seed's run.
 */
import type { NodeOptions } from "../../../core/node/options.ts";
import {
  type BytesOptions,
  type FaultKind,
  type Latency,
  Random,
} from "../../../testing/sim/mod.ts";
import { RAFT_WORKLOADS } from "../../../testing/sim/scenarios/replicas.ts";
import { SCENARIOS } from "../../../testing/sim/scenarios/scenarios.ts";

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

/** The size of an output buffer that is not meant to fill up, in bytes. */
export const ROOMY_OUTPUT_BYTES = 524_288;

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

/** The first draws for a seed's run, on which the later ones depend. */
export interface Outline {
  /** The source of the later draws. */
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
 * Makes a seed's first draws. A crowded run gets the workload "callbacks",
 * which tests the table of pending RPCs.
 */
export function drawOutline(seed: number): Outline {
  const random = new Random(seed, "scenario");
  const anyWorkload = random.pick(Object.keys(SCENARIOS));
  const isCrowded = random.chance(CHANCES.crowded);
  return { random, workload: isCrowded ? "callbacks" : anyWorkload, isCrowded };
}

/** Draws the network's latency. In a crowded run, it is long enough for RPCs to pile up. */
export function drawLatency({ random, isCrowded }: Outline): Latency {
  return {
    distribution: random.pick(["constant", "uniform", "exponential"]),
    meanMs: random.pick(isCrowded ? [20, 50, 100] : [0, 1, 5, 20, 100]),
  };
}

/** Draws whether messages are sent as bytes. */
export function drawUseOfBytes(
  { random, isCrowded }: Outline,
  nodes: number,
): boolean {
  const chance = isCrowded ? CHANCES.bytesIfCrowded : CHANCES.bytes;
  // With seven nodes, a seed with bytes would take as long as thirty others.
  return random.chance(chance) && nodes < 7;
}

/** Draws some of `kinds`. A crowded run always gets "busy", if that is among them. */
export function drawFaultKinds(
  { random, isCrowded }: Outline,
  kinds: readonly FaultKind[],
): FaultKind[] {
  return kinds.filter((kind) =>
    random.chance(CHANCES.fault) || (isCrowded && kind === "busy")
  );
}

/** Draws the numbers of nodes and operations, and the size of a burst of requests. */
export function drawSize(
  { random, workload, isCrowded }: Outline,
  seed: number,
): { nodes: number; operations: number; burst: number } {
  const nodes = 1 + random.int(5);
  const fewOperations = 20 + random.int(131);
  if (isCrowded) {
    return { nodes: Math.ceil(nodes / 3), operations: 3000, burst: 3000 };
  }
  // This draw has its own generator, so that it doesn't shift the others.
  const hasSeven = RAFT_WORKLOADS.has(workload) &&
    new Random(seed, "seven").chance(CHANCES.sevenNodes);
  return {
    nodes: hasSeven ? 7 : nodes,
    operations: random.chance(CHANCES.manyOperations) ? 1000 : fewOperations,
    burst: random.pick([1, 1, 1, 30, 200]),
  };
}

/** Draws the nodes' timeouts, so that they suit the network's latency. */
export function drawTimeouts(
  { random, workload, isCrowded }: Outline,
  { distribution, meanMs }: Latency,
): Pick<NodeOptions, "rpcTimeoutMs" | "reapIntervalMs" | "inputGraceMs"> {
  const drawnMs = random.pick(isCrowded ? [100] : [100, 500, 2000, 2000.5]);
  const reapIntervalMs = random.chance(CHANCES.rareReaps) ? 500 : undefined;
  const inputGraceMs = random.pick([2000, 2000, 20]);
  // With constant latencies and rare reaps, replies arrive exactly at their
  // deadlines.
  const isExact = random.chance(CHANCES.exactDeadlines) &&
    reapIntervalMs !== undefined &&
    distribution === "constant" && meanMs > 0;
  // With a shorter timeout, requests that need RPCs might never succeed.
  const leastMs = workload === "callbacks" ? 0 : 5 * meanMs;
  const rpcTimeoutMs = isExact ? 2 * meanMs : Math.max(drawnMs, leastMs);
  return { rpcTimeoutMs, reapIntervalMs, inputGraceMs };
}

/** Draws whether the nodes get a low limit on pending RPCs. */
export function drawLowLimit({ random }: Outline): boolean {
  return random.chance(CHANCES.lowLimit);
}

/** Draws the limits that apply if messages are sent as bytes. */
export function drawByteLimits(
  { random, workload, isCrowded }: Outline,
): BytesOptions {
  const messageBytes = LONG_MESSAGES[workload] ?? USUAL_MESSAGE_BYTES;
  // There must be room for replies to all clients of a crowded run. Otherwise
  // some might never get one.
  const tight = isCrowded ? 40_000 : 2 * messageBytes;
  const maxOutputBytes = random.pick([tight, ROOMY_OUTPUT_BYTES]);
  return { maxLineBytes: 70_000, maxOutputBytes };
}
