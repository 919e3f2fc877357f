/**
 * Draws a short run of a program from a seed: its clients, requests and faults,
 * and its pace. The pace has `busyMs`, the scale of the virtual time that a
 * node takes for each step.
 */
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import { AIMED_PHASE_MS } from "../../../testing/maelstrom/workloads/callback_target.ts";
import type { ExperimentPlan } from "../../process/lock_experiment.ts";
import type { Pace } from "../../process/machine.ts";
import { planFaults } from "../../../testing/sim/cluster/fault_plan.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { Random } from "../../../util/random.ts";
import { inTurn } from "../../runner/in_turn.ts";
import { drawPartition, MAX_PAUSE_MS } from "../../runner/nemesis.ts";
import type { TestOptions } from "../../runner/options.ts";
import type {
  Script,
  ScriptedRequest,
  ScriptFaultKind,
} from "../../runner/script.ts";
import type { LiveRun } from "./live_run.ts";

/** The runs that seeds may choose from. */
export interface RunSpace {
  /** The test that the runs are short variants of. */
  test: Omit<TestOptions, "seed">;
  faults: readonly ScriptFaultKind[];
  /** Whether nodes can't be paused, so that they never stall. */
  lacksPauses?: boolean;
  /** Whether no seed is an election run. */
  lacksElections?: boolean;
  /** The user's choices. The seed chooses those that are missing. */
  fixed: {
    requests: number | undefined;
    concurrency: number | undefined;
    keyCount: number | undefined;
    /** Only election runs choose the number of nodes. */
    nodeCount?: number | undefined;
  };
}

/** The options of a test that plays a script. */
export interface ScriptedRun extends TestOptions {
  script: Script;
  /** The longest stall (a very short pause) in ms, if the nodes may stall. */
  maxStallMs?: number;
  /** A plan that replaces the thread switches that the seed would choose. */
  experiment?: ExperimentPlan;
  /** The seed that chooses the variants of the nodes' starts, if a timing has replaced it. */
  startSeed?: number;
  /** Whether the nodes start without checkpoints, in a folder with a new path. */
  startsAnew?: boolean | undefined;
  /** The shared memory through which the search follows the run. */
  live?: LiveRun;
}

/** The options of a run that is being drawn. */
type PacedOptions = TestOptions & { pace: Pace };

/** A kind of run. The seed picks one value of each list. */
interface Style {
  clientsPerNode: readonly number[];
  keyCounts: readonly number[];
  requestCounts: readonly number[];
  /** The period in which the requests are due. */
  periodsMs: readonly number[];
  /** The largest number of requests that are due together. */
  bursts: readonly number[];
  /**
   * The longest partition, as a share of the longest one in a whole test. 0 is
   * none.
   */
  partitionShares: readonly number[];
  interleaves: readonly boolean[];
  /** The share of the requests during which their node stalls briefly. */
  stallShare: number;
}

/**
 * Seeds take turns among these styles, because a bug often needs several
 * extremes at once, which independent draws would rarely give.
 */
const STYLES: readonly Style[] = [{ // anything
  clientsPerNode: [1, 2, 4],
  keyCounts: [2, 3, 10],
  requestCounts: [20, 40, 120],
  periodsMs: [500, 3000, 10_000],
  bursts: [1, 3, 6],
  partitionShares: [0, 0.05, 0.4, 1],
  interleaves: [false, true],
  stallShare: 0,
}, { // a few requests during long partitions
  clientsPerNode: [1, 2],
  keyCounts: [2, 10],
  requestCounts: [10, 20],
  periodsMs: [500, 3000, 10_000],
  bursts: [1, 3],
  partitionShares: [1],
  interleaves: [false],
  stallShare: 0,
}, { // many requests at once, for few keys
  clientsPerNode: [4, 8],
  keyCounts: [1, 1, 2],
  requestCounts: [40, 80, 120],
  periodsMs: [50, 500],
  bursts: [8, 16],
  partitionShares: [0, 0, 0.05],
  interleaves: [true],
  stallShare: 0.15,
}];

/**
 * The style of every other seed of the callback exercise. Its requests are so dense,
 * and go on for so long, that new RPCs and replies arrive during each round of the
 * reaper. Gyre then needs no knowledge of the reaper's rhythm.
 */
const AT_REAPER: Style = {
  clientsPerNode: [2, 4],
  keyCounts: [1],
  requestCounts: [400],
  periodsMs: [AIMED_PHASE_MS + 1000],
  bursts: [1, 2],
  partitionShares: [0],
  interleaves: [true],
  stallShare: 0,
};

/** The seeds that get the last of `STYLES`, with many requests at once. */
export const CROWDED: { firstSeed: number; step: number } = {
  firstSeed: 2,
  step: STYLES.length,
};

/** The highest `busyMs` of a run. */
export const MAX_BUSY_MS = 3;
const BUSY_MS = [0.05, 0.2, 1, MAX_BUSY_MS];
/**
 * The period in which the requests of a burst are due, as a multiple of
 * `busyMs`.
 */
const SPREADS = [0, 1, 4, 16];
/** The latest start of a stall after its request, as a multiple of `busyMs`. */
const STALL_START = 4;
/** The longest duration of a stall, as a multiple of `busyMs`. */
const STALL_LENGTH = 30;
/** The probability that a run has a certain kind of fault. */
const FAULT_CHANCE = 0.5;
/** The probability that a partition begins before the first request. */
const AT_ONCE_CHANCE = 0.25;
const MAX_PARTITIONS = 3;

/** Returns the run of a seed. `cutRun` sets its time limit. */
export function drawRun(space: RunSpace, seed: number): ScriptedRun {
  const { test, fixed } = space;
  const random = new Random(seed, "run");
  const aimsAtReaper = test.workload === "callbacks" && seed % 2 === 0;
  const style = aimsAtReaper ? AT_REAPER : inTurn(STYLES, seed);
  // The seed draws even the values that the user has fixed, so that fixing one
  // doesn't change the others.
  const clientsPerNode = random.pick(style.clientsPerNode);
  const keyCount = random.pick(style.keyCounts);
  const requestCount = random.pick(style.requestCounts);
  const periodMs = Math.min(random.pick(style.periodsMs), test.timeLimitMs);
  const maxBurst = random.pick(style.bursts);
  const partitionShare = random.pick(style.partitionShares);
  const busyMs = random.pick(BUSY_MS);
  const interleaves = random.pick(style.interleaves);
  // Only the demand that every request succeeds is checked, because a share of
  // failures means little in a short run. A crashed node can't meet it.
  const needsFullAvailability = test.availability === 1 &&
    !space.faults.includes("crash");
  const options: PacedOptions = {
    ...test,
    seed,
    pace: { busyMs, interleaves },
    concurrency: fixed.concurrency ?? clientsPerNode * test.nodeIds.length,
    keyCount: fixed.keyCount ?? keyCount,
    isShort: true,
    ...aimsAtReaper && { aimsAtReaper },
    availability: needsFullAvailability ? 1 : undefined,
  };
  const requests = drawRequests(
    options,
    fixed.requests ?? requestCount,
    periodMs,
    maxBurst,
  );
  const faults = space.faults.flatMap((kind) =>
    kind === "partition"
      ? drawPartitions(options, requests, partitionShare)
      : drawFaults(options, kind, periodMs)
  );
  return withScript(options, { requests, faults }, style, space);
}

/**
 * Completes a run with its script. Adds stalls to the faults if the style has
 * them, and sorts all faults by their start.
 */
function withScript(
  options: PacedOptions,
  { requests, faults }: Script,
  { stallShare }: Style,
  { lacksPauses }: RunSpace,
): ScriptedRun {
  // A workload that refuses faults checks deadlines, which stalls would break.
  const refused = findWorkload(options.workload)?.refused ?? [];
  const mayStall = stallShare > 0 && !refused.includes("nemesis");
  const stalls = mayStall && !lacksPauses
    ? drawStalls(options, requests, stallShare)
    : [];
  const script = {
    requests,
    faults: [...faults, ...stalls].sort((a, b) => a.at - b.at),
  };
  return mayStall
    ? { ...options, maxStallMs: STALL_LENGTH * MAX_BUSY_MS, script }
    : { ...options, script };
}

/** Draws requests in bursts. Half of the bursts go to a single node. */
function drawRequests(
  { seed, concurrency, nodeIds, pace }: PacedOptions,
  count: number,
  periodMs: number,
  maxBurst: number,
): ScriptedRequest[] {
  const random = new Random(seed, "requests");
  const all = Array.from({ length: concurrency }, (_, client) => client);
  const nodeOf = (client: number) => client % nodeIds.length;
  const requests: ScriptedRequest[] = [];
  while (requests.length < count) {
    const startMs = random.fraction() * periodMs;
    const spreadMs = random.pick(SPREADS) * pace.busyMs;
    const node = nodeOf(random.pick(all));
    const ofNode = all.filter((client) => nodeOf(client) === node);
    const goesToAllNodes = random.chance(0.5);
    const clients = random.shuffle(goesToAllNodes ? all : ofNode);
    const size = Math.min(1 + random.int(maxBurst), count - requests.length);
    for (let i = 0; i < size; i++) {
      requests.push({
        atMs: startMs + random.fraction() * spreadMs,
        client: inTurn(clients, i),
        seed: random.int(2 ** 32),
      });
    }
  }
  return requests.sort((a, b) => a.atMs - b.atMs);
}

/**
 * Draws pauses as short as those that a garbage collector or a busy machine
 * causes.
 */
function drawStalls(
  { seed, nodeIds, pace }: PacedOptions,
  requests: readonly ScriptedRequest[],
  share: number,
): Fault[] {
  const random = new Random(seed, "stalls");
  const drawUpTo = (factor: number) => random.fraction() * factor * pace.busyMs;
  // A stall of the only node changes no order.
  if (nodeIds.length === 1) return [];
  return requests.filter(() => random.chance(share)).map(({ atMs, client }) => {
    const at = atMs + drawUpTo(STALL_START);
    const node = inTurn(nodeIds, client);
    return { kind: "pause", at, until: at + drawUpTo(STALL_LENGTH), node };
  });
}

/** Draws the faults of one kind, other than partitions. */
export function drawFaults(
  options: TestOptions,
  kind: ScriptFaultKind,
  periodMs: number,
): Fault[] {
  const random = new Random(options.seed, kind);
  if (!random.chance(FAULT_CHANCE)) return [];
  const faults = planFaults(random, [kind], options.nodeIds, periodMs);
  if (kind !== "pause") return faults.map(neverAhead);
  // Several pauses in a row could outlast a client.
  return faults.slice(0, 1).map((fault) => ({
    ...fault,
    until: Math.min(fault.until, fault.at + MAX_PAUSE_MS),
  }));
}

/**
 * Programs see real files, so their wall clock must not show a date in the
 * future.
 */
function neverAhead(fault: Fault): Fault {
  return fault.kind === "wall-clock"
    ? { ...fault, byMs: -Math.abs(fault.byMs) }
    : fault;
}

/**
 * Draws partitions that Maelstrom could cause, too. Most begin while a request
 * is in progress.
 */
function drawPartitions(
  options: PacedOptions,
  requests: readonly ScriptedRequest[],
  share: number,
): Fault[] {
  const { nodeIds, nemesisIntervalMs, timeLimitMs, pace, latency } = options;
  if (nodeIds.length === 1 || share === 0) return [];
  const random = new Random(options.seed, "partition");
  // In a whole test, a fault lasts up to twice the nemesis's mean interval.
  const longestMs = 2 * nemesisIntervalMs * share;
  const roundTripMs = 2 * (pace.busyMs + latency.meanMs);
  const drawStartAfter = (ms: number) => {
    const later = requests.filter(({ atMs }) => atMs > ms);
    if (later.length === 0) return Infinity;
    // An early start leaves more requests to disturb.
    const { atMs } = random.pick(later.slice(0, Math.ceil(later.length / 2)));
    return atMs + random.fraction() * roundTripMs;
  };
  const faults: Fault[] = [];
  let at = random.chance(AT_ONCE_CHANCE) ? 0 : drawStartAfter(0);
  while (at < timeLimitMs && faults.length < MAX_PARTITIONS) {
    const until = Math.min(at + 1 + random.fraction() * longestMs, timeLimitMs);
    const drops = drawPartition(random.shuffle(nodeIds), random);
    faults.push({ kind: "partition", at, until, shape: "links", drops });
    at = drawStartAfter(until);
  }
  return faults;
}
