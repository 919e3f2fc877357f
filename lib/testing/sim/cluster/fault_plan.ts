/**
 * Plans the faults of a simulation from its seed. A "wipe" is a crash in which
 * the node also loses its disk.
 *
 * Users save seeds to replay runs, so the order and number of random draws must
 * not change.
 */
import { Random } from "../../../util/random.ts";
import {
  type Fault,
  type FaultKind,
  type FaultWindow,
  type NodeFault,
  PARTITION_SHAPES,
} from "../../trace/fault.ts";
import type { SimulationOptions } from "../options.ts";
import { majoritySize, partitionDrops } from "./partition_drops.ts";

const MAX_FAULTS_PER_KIND = 3;
/** The latest start of a fault, as a fraction of the fault period. */
const LATEST_START_FRACTION = 0.9;
/** The longest duration of a fault, as a fraction of the fault period. */
const MAX_LENGTH_FRACTION = 0.4;
/**
 * If disks may be wiped, random faults end after this fraction of the fault
 * period. Raft needs every node in order to form a cluster, so all nodes must
 * be up for a while before the recovery period takes a minority down again.
 */
const PERIOD_FRACTION_WITH_WIPES = 0.65;
/** The probability that a crash lasts no longer than `QUICK_RESTART_MS`. */
const QUICK_RESTART_PROBABILITY = 0.5;

/** A range of whole numbers, including both ends. */
interface Range {
  min: number;
  max: number;
}

/** The share of messages or callbacks that a fault affects. */
const AFFECTED_PERCENT: Range = { min: 1, max: 50 };
const SLOW_LINK_FACTOR: Range = { min: 2, max: 101 };
const QUICK_RESTART_MS: Range = { min: 1, max: 50 };
const CLOCK_RATE_PER_MILLE: Range = { min: 500, max: 2000 };
const WALL_CLOCK_OFFSET_MS: Range = { min: -1e9, max: 1e9 - 1 };
const BUSY_MESSAGE_MS: Range = { min: 0, max: 19 };
const BUSY_CALLBACK_MS: Range = { min: 0, max: 3 };

/** The kinds of fault that can make a node unreachable. */
const OUTAGE_KINDS = ["crash", "pause", "partition"] as const;

function draw(random: Random, { min, max }: Range): number {
  return min + random.int(max - min + 1);
}

/**
 * Plans one to three random faults of each kind, ordered by start time.
 *
 * @param durationMs The time by which all faults have ended, in ms.
 */
export function planFaults(
  random: Random,
  kinds: readonly FaultKind[],
  nodeIds: readonly string[],
  durationMs: number,
): Fault[] {
  const faults: Fault[] = [];
  for (const kind of kinds) {
    const count = draw(random, { min: 1, max: MAX_FAULTS_PER_KIND });
    for (let i = 0; i < count; i++) {
      const window = drawWindow(random, durationMs);
      faults.push(planFault(random, kind, nodeIds, window));
    }
  }
  return faults.sort((a, b) => a.at - b.at);
}

function drawWindow(random: Random, durationMs: number): FaultWindow {
  const latestStartMs = Math.floor(durationMs * LATEST_START_FRACTION);
  // Adding 1 keeps the range of lengths from being empty in a very short period.
  const maxLengthMs = Math.floor(durationMs * MAX_LENGTH_FRACTION) + 1;
  const at = draw(random, { min: 0, max: latestStartMs });
  const lengthMs = draw(random, { min: 1, max: maxLengthMs });
  return { at, until: Math.min(at + lengthMs, durationMs) };
}

/**
 * Draws a node and a probability. Both are drawn for every fault, even if
 * unused, to keep the random sequence stable.
 */
function drawNodeAndProbability(
  random: Random,
  nodeIds: readonly string[],
): { node: string; probability: number } {
  const node = random.pick(nodeIds);
  return { node, probability: draw(random, AFFECTED_PERCENT) / 100 };
}

/**
 * Plans a crash. Some crashes are so short that messages to the old process
 * can reach the new one.
 */
function planCrash(
  random: Random,
  node: string,
  { at, until }: FaultWindow,
): NodeFault {
  const quickRestartAtMs = Math.min(at + draw(random, QUICK_RESTART_MS), until);
  const isQuick = random.chance(QUICK_RESTART_PROBABILITY);
  return { kind: "crash", at, until: isQuick ? quickRestartAtMs : until, node };
}

function planFault(
  random: Random,
  kind: FaultKind,
  nodeIds: readonly string[],
  window: FaultWindow,
): Fault {
  const { node, probability } = drawNodeAndProbability(random, nodeIds);
  switch (kind) {
    case "loss":
    case "duplication":
    case "reordering":
    case "corruption":
    case "stray":
    case "refusal":
    case "throw":
      return { kind, ...window, probability };
    case "slow": {
      const dest = random.pick(nodeIds);
      const factor = draw(random, SLOW_LINK_FACTOR);
      return { kind, ...window, src: node, dest, factor };
    }
    case "partition": {
      const shape = random.pick(PARTITION_SHAPES);
      const drops = partitionDrops(shape, random.shuffle(nodeIds));
      return { kind, ...window, shape, drops };
    }
    case "crash":
      return planCrash(random, node, window);
    case "wipe": {
      // The second draw is redundant, but saved seeds depend on it.
      const target = drawNodeAndProbability(random, nodeIds);
      return { ...planCrash(random, target.node, window), wipe: true };
    }
    case "pause":
      return { kind, ...window, node };
    case "drift": {
      const rate = draw(random, CLOCK_RATE_PER_MILLE) / 1000;
      return { kind, ...window, node, rate };
    }
    case "wall-clock": {
      const byMs = draw(random, WALL_CLOCK_OFFSET_MS);
      return { kind, ...window, node, byMs };
    }
    case "busy": {
      const messageMs = draw(random, BUSY_MESSAGE_MS);
      const callbackMs = draw(random, BUSY_CALLBACK_MS);
      return { kind, ...window, node, messageMs, callbackMs };
    }
  }
}

/** The options that determine a simulation's faults. */
interface FaultPlanOptions
  extends Pick<SimulationOptions, "seed" | "faults" | "crashes"> {
  needs?: number | undefined;
}

/** Whether nodes may lose their disks. */
export function hasWipes(faults: FaultPlanOptions["faults"] = []): boolean {
  return faults.some((fault) => {
    if (typeof fault === "string") return fault === "wipe";
    return "wipe" in fault && fault.wipe;
  });
}

/** The planned faults of a simulation. */
export interface FaultPlan {
  /** The faults. Randomly planned faults are ordered by start time. */
  faults: Fault[];
  /** The nodes that are healthy after `durationMs`. */
  healthy: readonly string[];
}

/**
 * Plans all faults of a simulation. If `faults` names kinds of fault, this
 * draws random faults of those kinds, and may add outages for the recovery
 * period. Otherwise it uses the listed faults.
 *
 * @param durationMs The length of the fault period, in ms.
 * @param recoveryMs The length of the recovery period that follows, in ms.
 *   During recovery, the healthy nodes must make progress while the other nodes
 *   are unreachable.
 */
export function planAllFaults(
  { seed, faults = [], needs, crashes = "all" }: FaultPlanOptions,
  nodeIds: readonly string[],
  durationMs: number,
  recoveryMs: number,
): FaultPlan {
  const kinds = faults.filter((fault) => typeof fault === "string");
  if (kinds.length === 0) {
    const given = faults.filter((fault) => typeof fault !== "string");
    const complete = given.map((fault) => withDrops(fault, nodeIds));
    return { faults: complete, healthy: nodeIds };
  }
  const randomFaultsEndMs = hasWipes(kinds)
    ? Math.floor(PERIOD_FRACTION_WITH_WIPES * durationMs)
    : durationMs;
  const drawn = planFaults(
    new Random(seed, "faults"),
    kinds,
    nodeIds,
    randomFaultsEndMs,
  );

  const random = new Random(seed, "recovery");
  const shuffled = random.shuffle(nodeIds);
  // The minority and the nodes with outages both come from the end of `shuffled`.
  // By default, the nodes that stay healthy have therefore never lost a disk.
  const majorityCount = majoritySize(nodeIds.length);
  const minority = shuffled.slice(majorityCount);
  const planned = confineCrashes(drawn, nodeIds, minority, crashes);

  const outageKinds = OUTAGE_KINDS.filter((kind) => kinds.includes(kind));
  const hasRecoveryPeriod = recoveryMs !== 0;
  if (!hasRecoveryPeriod || outageKinds.length === 0) {
    return { faults: planned, healthy: nodeIds };
  }
  // `needs` is the number of nodes that the system requires to make progress.
  const healthyCount = needs ?? majorityCount;
  const window = { at: durationMs, until: durationMs + recoveryMs };
  for (const node of shuffled.slice(healthyCount)) {
    planned.push(planOutage(random.pick(outageKinds), node, nodeIds, window));
  }
  return { faults: planned, healthy: shuffled.slice(0, healthyCount) };
}

/** Adds the cut links to a partition that has only a shape. */
function withDrops(fault: Fault, nodeIds: readonly string[]): Fault {
  if (fault.kind !== "partition" || fault.shape === "links") return fault;
  // The fault's own `drops`, if it has any, take precedence.
  return { drops: partitionDrops(fault.shape, nodeIds), ...fault };
}

/** Returns a fault that makes one node unreachable. */
function planOutage(
  kind: typeof OUTAGE_KINDS[number],
  node: string,
  nodeIds: readonly string[],
  window: FaultWindow,
): Fault {
  if (kind !== "partition") return { kind, ...window, node };
  const others = nodeIds.filter((other) => other !== node);
  // The shape "single" isolates the first node of the list.
  const drops = partitionDrops("single", [node, ...others]);
  return { kind, ...window, shape: "single", drops };
}

/**
 * Moves every wipe to a node of the minority, so that a majority keeps its
 * data. With `crashes: "minority"`, it moves the other crashes as well. A
 * cluster of one or two nodes has no minority, so such faults are omitted
 * there.
 */
function confineCrashes(
  faults: readonly Fault[],
  nodeIds: readonly string[],
  minority: readonly string[],
  crashes: "all" | "minority",
): Fault[] {
  return faults.flatMap((fault) => {
    if (fault.kind !== "crash") return [fault];
    const mayHitAnyNode = crashes === "all" && !fault.wipe;
    if (mayHitAnyNode || minority.includes(fault.node)) return [fault];
    const nodeIndex = nodeIds.indexOf(fault.node);
    const substitute = minority[nodeIndex % minority.length];
    if (substitute === undefined) return []; // the minority is empty
    return [{ ...fault, node: substitute }];
  });
}
