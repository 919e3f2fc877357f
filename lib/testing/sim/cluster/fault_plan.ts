/** Plans faults at random. */
import { Random } from "../../../util/random.ts";
import {
  type Fault,
  type FaultKind,
  type FaultWindow,
  type NodeFault,
  type PartitionShape,
  SHAPES,
} from "../../trace/fault.ts";
import type { SimulationOptions } from "../options.ts";

/** The longest downtime of a quick restart, in ms. */
const QUICK_RESTART_MS = 50;
/**
 * With wipes, faults end after this share of their period. A new cluster then needs
 * all nodes once, before a majority must make progress alone.
 */
const WIPES_SHARE = 0.65;

/**
 * Returns the links that a partition cuts: for each receiving node, the senders
 * that are cut off from it.
 *
 * @example
 * ```ts
 * import { partitionDrops } from "@gyre/node/sim";
 * import { assertEquals } from "@std/assert";
 *
 * assertEquals(partitionDrops("single", ["n0", "n1", "n2"]), {
 *   n0: ["n1", "n2"],
 *   n1: ["n0"],
 *   n2: ["n0"],
 * });
 * ```
 *
 * @param nodes The nodes, in the order in which the shape applies to them.
 */
export function partitionDrops(
  shape: PartitionShape,
  nodes: readonly string[],
): Record<string, string[]> {
  const count = nodes.length;
  const half = shape === "single" ? 1 : Math.floor(count / 2);
  const majority = Math.floor(count / 2) + 1;
  const hears = (to: number, from: number): boolean => {
    switch (shape) {
      case "majorities-ring": {
        const distance = Math.min(
          (to - from + count) % count,
          (from - to + count) % count,
        );
        return distance <= Math.floor((majority - 1) / 2) ||
          (majority % 2 === 0 && (from - to + count) % count === majority / 2);
      }
      case "one-way":
        return to >= half || from < half;
      case "bridge":
        return to === half || from === half || (to < half) === (from < half);
      case "apart":
        return false;
      default:
        return (to < half) === (from < half);
    }
  };
  return Object.fromEntries(
    nodes.map((node, to) => [
      node,
      nodes.filter((_, from) => from !== to && !hears(to, from)),
    ]).filter(([, dropped]) => dropped!.length > 0),
  );
}

/**
 * Plans one to three random faults of each kind.
 *
 * @param nodes The nodes' ids.
 * @param durationMs The time by which all faults have ended, in ms.
 */
export function planFaults(
  random: Random,
  kinds: readonly FaultKind[],
  nodes: readonly string[],
  durationMs: number,
): Fault[] {
  const faults = kinds.flatMap((kind) =>
    Array.from({ length: 1 + random.int(3) }, () => {
      const at = random.int(Math.floor(durationMs * 0.9) + 1);
      const length = 1 + random.int(Math.floor(durationMs * 0.4) + 1);
      const until = Math.min(at + length, durationMs);
      return planFault(random, kind, nodes, { at, until });
    })
  );
  return faults.sort((a, b) => a.at - b.at);
}

/**
 * Plans the faults of the recovery period: each unhealthy node crashes, pauses or
 * is isolated, while the others must make progress.
 *
 * @param kinds The kinds of faults to choose from.
 * @param nodes All nodes' ids.
 * @param others The ids of the unhealthy nodes.
 * @param window The recovery period.
 */
function planRecovery(
  random: Random,
  kinds: readonly ("crash" | "pause" | "partition")[],
  nodes: readonly string[],
  others: readonly string[],
  window: FaultWindow,
): Fault[] {
  return others.map((node) => {
    const kind = random.pick(kinds);
    if (kind !== "partition") return { kind, ...window, node };
    const all = [node, ...nodes.filter((other) => other !== node)];
    const shape = "single";
    return { kind, ...window, shape, drops: partitionDrops(shape, all) };
  });
}

function planFault(
  random: Random,
  kind: FaultKind,
  nodes: readonly string[],
  window: FaultWindow,
): Fault {
  const node = random.pick(nodes);
  const probability = (1 + random.int(50)) / 100;
  switch (kind) {
    case "loss":
    case "duplication":
    case "reordering":
    case "corruption":
    case "stray":
    case "refusal":
    case "throw":
      return { kind, ...window, probability };
    case "slow":
      return {
        kind,
        ...window,
        src: node,
        dest: random.pick(nodes),
        factor: 2 + random.int(100),
      };
    case "partition": {
      const shape = random.pick(SHAPES);
      const drops = partitionDrops(shape, random.shuffle(nodes));
      return { kind, ...window, shape, drops };
    }
    case "crash": {
      // Half of them restart while messages to them are in flight.
      const soon = window.at + 1 + random.int(QUICK_RESTART_MS);
      const until = random.chance(0.5)
        ? Math.min(soon, window.until)
        : window.until;
      return { kind, ...window, until, node };
    }
    case "wipe": {
      const crash = planFault(random, "crash", nodes, window) as NodeFault;
      return { ...crash, wipe: true };
    }
    case "pause":
      return { kind, ...window, node };
    case "drift":
      return { kind, ...window, node, rate: (500 + random.int(1501)) / 1000 };
    case "wall-clock":
      return { kind, ...window, node, byMs: random.int(2e9) - 1e9 };
    case "busy":
      return {
        kind,
        ...window,
        node,
        messageMs: random.int(20),
        callbackMs: random.int(4),
      };
  }
}

/** The options that the faults of a simulation follow from. */
type FaultPlanOptions = Pick<
  SimulationOptions,
  "seed" | "faults" | "needs" | "crashes"
>;

/** Whether nodes may lose their disks. */
export function hasWipes(faults: FaultPlanOptions["faults"] = []): boolean {
  return faults.some((fault) =>
    typeof fault === "string" ? fault === "wipe" : "wipe" in fault && fault.wipe
  );
}

/** The planned faults of a simulation. */
export interface FaultPlan {
  /** The faults, ordered by start. */
  faults: Fault[];
  /** The nodes that are healthy after `durationMs`. */
  healthy: readonly string[];
}

/**
 * Returns the faults of a simulation: the given ones, or random ones of the given kinds.
 *
 * @param durationMs The length of the period with faults, in ms.
 * @param recoveryMs The length of the recovery period, in ms.
 */
export function planAllFaults(
  { seed, faults = [], needs, crashes = "all" }: FaultPlanOptions,
  nodeIds: readonly string[],
  durationMs: number,
  recoveryMs: number,
): FaultPlan {
  const kinds = faults.filter((fault) => typeof fault === "string");
  if (kinds.length === 0) {
    const given = (faults as readonly Fault[]).map((fault) =>
      fault.kind === "partition" && fault.shape !== "links"
        ? { drops: partitionDrops(fault.shape, nodeIds), ...fault }
        : fault
    );
    return { faults: given, healthy: nodeIds };
  }
  let planned = planFaults(
    new Random(seed, "faults"),
    kinds,
    nodeIds,
    hasWipes(kinds) ? Math.floor(WIPES_SHARE * durationMs) : durationMs,
  );
  const random = new Random(seed, "recovery");
  const needed = needs ?? Math.floor(nodeIds.length / 2) + 1;
  const shuffled = random.shuffle(nodeIds);
  const others = shuffled.slice(needed);
  const minority = shuffled.slice(Math.floor(nodeIds.length / 2) + 1);
  planned = limitCrashes(planned, nodeIds, minority, crashes);
  const stopping = (["crash", "pause", "partition"] as const)
    .filter((kind) => kinds.includes(kind));
  if (recoveryMs === 0 || stopping.length === 0) {
    return { faults: planned, healthy: nodeIds };
  }
  const window = { at: durationMs, until: durationMs + recoveryMs };
  return {
    faults: [
      ...planned,
      ...planRecovery(random, stopping, nodeIds, others, window),
    ],
    healthy: shuffled.slice(0, needed),
  };
}

/** Moves wipes to a minority, and crashes if only it may crash. Removes them if it is empty. */
function limitCrashes(
  faults: readonly Fault[],
  nodeIds: readonly string[],
  mayCrash: readonly string[],
  crashes: "all" | "minority",
): Fault[] {
  return faults.flatMap((fault) => {
    if (fault.kind !== "crash") return [fault];
    if (crashes === "all" && !fault.wipe) return [fault];
    if (mayCrash.includes(fault.node)) return [fault];
    const node = mayCrash[nodeIds.indexOf(fault.node) % mayCrash.length];
    return node === undefined ? [] : [{ ...fault, node }];
  });
}
