/** Draws a short run from a seed: its pace, clients, requests and faults. */
import { planFaults } from "../sim/cluster/fault_plan.ts";
import type { Fault } from "../sim/trace/fault.ts";
import { Random } from "../util/random.ts";
import { drawPartition, MAX_PAUSE_MS } from "./nemesis.ts";
import type { TestOptions } from "./options.ts";
import type { Script, ScriptedRequest, ScriptFaultKind } from "./script.ts";

/** The runs that seeds may choose from. */
export interface RunSpace {
  /** The test that the runs are short variants of. */
  test: Omit<TestOptions, "seed">;
  faults: readonly ScriptFaultKind[];
  /** The user's choices. The seed chooses those that are missing. */
  fixed: {
    requests: number | undefined;
    concurrency: number | undefined;
    keyCount: number | undefined;
  };
}

/** The options of a test in virtual time that plays a script. */
export interface ScriptedRun extends TestOptions {
  script: Script;
}

// A seed picks one value of each list.
const BUSY_MS = [0.05, 0.2, 1, 3];
const CLIENTS_PER_NODE = [1, 2, 2, 4];
const KEY_COUNTS = [1, 2, 3, 10];
const REQUEST_COUNTS = [10, 10, 20, 20, 40, 40, 40, 120];
/** The period in which the requests are due. */
const PERIODS_MS = [50, 500, 3000, 10_000];
/** The largest number of requests that are due together. */
const BURSTS = [1, 3, 6, 12];
/** The period in which the requests of a burst are due, as a multiple of `busyMs`. */
const SPREADS = [0, 1, 4];
/** The longest partition, as a share of the longest one in a whole test. */
const PARTITION_SHARES = [0.05, 0.4, 1, 1];

/** The probability that a run has a certain kind of fault. */
const FAULT_CHANCE = 0.5;
const PARTITION_CHANCE = 0.75;
const MAX_PARTITIONS = 3;
/** The share of kafka's requests that assign logs. With Maelstrom's, short runs would hardly poll. */
const ASSIGN_SHARE = 0.2;

/** Returns the run of a seed. `cutRun` sets its time limit. */
export function drawRun(space: RunSpace, seed: number): ScriptedRun {
  const { test, fixed, faults } = space;
  const random = new Random(seed, "run");
  const perNode = random.pick(CLIENTS_PER_NODE);
  const keyCount = random.pick(KEY_COUNTS);
  const count = random.pick(REQUEST_COUNTS);
  const periodMs = Math.min(random.pick(PERIODS_MS), test.timeLimitMs);
  const busyMs = random.pick(BUSY_MS);
  // A share of failures means little in a short run, and a crashed node can't reply.
  const isTotal = test.availability === 1 && !faults.includes("crash");
  const options: TestOptions = {
    ...test,
    seed,
    pace: { busyMs, interleaves: random.chance(0.5) },
    concurrency: fixed.concurrency ?? perNode * test.nodeIds.length,
    keyCount: fixed.keyCount ?? keyCount,
    assignShare: ASSIGN_SHARE,
    availability: isTotal ? 1 : undefined,
  };
  return {
    ...options,
    script: {
      requests: drawRequests(options, fixed.requests ?? count, periodMs),
      faults: faults.flatMap((kind) => drawFaults(options, kind, periodMs))
        .sort((a, b) => a.at - b.at),
    },
  };
}

/** Draws requests in bursts. Half of the bursts go to a single node. */
function drawRequests(
  { seed, concurrency, nodeIds, pace }: TestOptions,
  count: number,
  periodMs: number,
): ScriptedRequest[] {
  const random = new Random(seed, "requests");
  const maxBurst = random.pick(BURSTS);
  const all = Array.from({ length: concurrency }, (_, client) => client);
  const nodeOf = (client: number) => client % nodeIds.length;
  const requests: ScriptedRequest[] = [];
  while (requests.length < count) {
    const startMs = random.fraction() * periodMs;
    const spreadMs = random.pick(SPREADS) * pace!.busyMs;
    const node = nodeOf(random.pick(all));
    const clients = random.shuffle(
      random.chance(0.5) ? all : all.filter((one) => nodeOf(one) === node),
    );
    const size = Math.min(1 + random.int(maxBurst), count - requests.length);
    for (let i = 0; i < size; i++) {
      requests.push({
        atMs: startMs + random.fraction() * spreadMs,
        client: clients[i % clients.length]!,
        seed: random.int(2 ** 32),
      });
    }
  }
  return requests.sort((a, b) => a.atMs - b.atMs);
}

function drawFaults(
  options: TestOptions,
  kind: ScriptFaultKind,
  periodMs: number,
): Fault[] {
  const random = new Random(options.seed, kind);
  if (kind === "partition") return drawPartitions(random, options, periodMs);
  if (!random.chance(FAULT_CHANCE)) return [];
  const faults = planFaults(random, [kind], options.nodeIds, periodMs);
  if (kind !== "pause") return faults;
  // Several pauses in a row could outlast a client.
  return faults.slice(0, 1).map((fault) => ({
    ...fault,
    until: Math.min(fault.until, fault.at + MAX_PAUSE_MS),
  }));
}

/** Draws partitions that Maelstrom could cause, too. */
function drawPartitions(
  random: Random,
  { nodeIds, nemesisIntervalMs, timeLimitMs }: TestOptions,
  periodMs: number,
): Fault[] {
  if (nodeIds.length === 1 || !random.chance(PARTITION_CHANCE)) return [];
  const longestMs = 2 * nemesisIntervalMs * random.pick(PARTITION_SHARES);
  const pauseMs = () => 1 + random.int(Math.ceil(periodMs / 2));
  const faults: Fault[] = [];
  let at = random.chance(0.5) ? 0 : pauseMs();
  while (at < periodMs && faults.length < MAX_PARTITIONS) {
    const lengthMs = 1 + random.int(Math.ceil(longestMs));
    const until = Math.min(at + lengthMs, timeLimitMs);
    const drops = drawPartition(random.shuffle(nodeIds), random);
    faults.push({ kind: "partition", at, until, shape: "links", drops });
    at = until + pauseMs();
  }
  return faults;
}
