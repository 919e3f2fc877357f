/**
 * Applies a cut to the run of a seed. A cut keeps only some of the run's nodes,
 * requests and faults, and may shorten its waits. Shrinking tries many cuts.
 */
import type { ElectionPlan } from "../../../testing/elections/plan.ts";
import type { Fault } from "../../../testing/trace/fault.ts";
import { Random } from "../../../util/random.ts";
import { inTurn } from "../../runner/in_turn.ts";
import type { Cut } from "../engine.ts";
import { MAX_BUSY_MS, type ScriptedRun } from "./draw_run.ts";
import {
  listFaults,
  listRequests,
  type Script,
  type ScriptedRequest,
} from "../../runner/script.ts";

/** The load ends this long after the last request or fault, in ms. */
const END_MS = 1;
/**
 * A timing is a number that selects other random latencies and thread switches.
 * One of this many timings makes the nodes as slow as possible.
 */
const SLOW_EVERY = 3;

/** An item of a drawn run, with its position in that run. */
interface Numbered<T> {
  number: number;
  item: T;
}

/** The parts of a run that a cut keeps. */
interface Remains {
  /** The nodes, with their old ids. */
  nodes: Numbered<string>[];
  /** The requests, with their new clients. */
  requests: Numbered<ScriptedRequest>[];
  /** The faults, with the new ids of their nodes. */
  faults: Numbered<Fault>[];
}

/** Returns the numbers of the nodes, requests and faults that a cut leaves. */
export function listKeptParts(
  run: ScriptedRun,
  cut: Cut,
): Record<keyof Remains, number[]> {
  const { nodes, requests, faults } = findRemains(run, cut);
  const steps = selectSteps(run.script, cut);
  return {
    nodes: nodes.map(({ number }) => number),
    requests: [...requests, ...steps.requests].map(({ number }) => number),
    faults: [...faults, ...steps.faults].map(({ number }) => number),
  };
}

/** Applies a cut. The time limit of the result is the end of its script. */
export function cutRun(run: ScriptedRun, cut: Cut): ScriptedRun {
  const { nodes, requests, faults } = findRemains(run, cut);
  const { timing = 0 } = cut;

  const script = shortenWaits({
    requests: requests.map(({ item }) => item),
    faults: faults.map(({ item }) => item),
  }, cut);
  const elections = cutElections(run.script, cut);
  const ends = script.faults.map(({ until }) => until);
  const lastRequestMs = script.requests.at(-1)?.atMs ?? 0;
  return {
    ...withTiming(run, timing),
    // An election run waits for its first leader by itself.
    waitMs: elections ? undefined : cut.waitMs,
    nodeIds: run.nodeIds.slice(0, nodes.length),
    concurrency: countClients(run, nodes.length),
    timeLimitMs: Math.max(lastRequestMs, ...ends) + END_MS,
    script: elections ? { ...script, elections } : script,
  };
}

/** Returns the steps of an election run that a cut keeps. They name no nodes. */
function selectSteps(
  script: Script,
  cut: Cut,
): Record<"requests" | "faults", Numbered<unknown>[]> {
  const steps = new Set<unknown>(script.elections?.steps);
  const isStep = ({ item }: Numbered<unknown>) => steps.has(item);
  return {
    requests: select(listRequests(script), cut.requests).filter(isStep),
    faults: select(listFaults(script), cut.faults).filter(isStep),
  };
}

function cutElections(script: Script, cut: Cut): ElectionPlan | undefined {
  if (script.elections === undefined) return undefined;
  const { maxGapMs = Infinity } = cut;
  const { requests, faults } = selectSteps(script, cut);
  const kept = new Set([...requests, ...faults].map(({ item }) => item));
  const steps = script.elections.steps.filter((step) => kept.has(step))
    .map((step) => ({ ...step, pauseMs: Math.min(step.pauseMs, maxGapMs) }));
  return { ...script.elections, steps };
}

/** Returns a run with the seed and pace of a timing. Timing 0 is its own. */
function withTiming(run: ScriptedRun, timing: number): ScriptedRun {
  if (timing === 0) return run;
  const seed = new Random(run.seed, `timing ${timing}`).int(2 ** 32);
  // Slow nodes widen the window of a race.
  const isSlow = timing % SLOW_EVERY === 1;
  const retimed = { ...run, seed, startSeed: run.seed };
  if (!isSlow || !run.pace) return retimed;
  return { ...retimed, pace: { ...run.pace, busyMs: MAX_BUSY_MS } };
}

/** Returns the number of clients that a run has with only some of its nodes. */
function countClients(
  { concurrency, nodeIds }: ScriptedRun,
  nodeCount: number,
): number {
  if (nodeCount === nodeIds.length) return concurrency;
  return Math.ceil(concurrency / nodeIds.length) * nodeCount;
}

/**
 * Selects the parts that a cut lists. A request or a fault is also removed if
 * its node is.
 */
function findRemains({ nodeIds, script }: ScriptedRun, cut: Cut): Remains {
  const nodes = select(nodeIds, cut.nodes);
  // The nodes that are left get the first ids.
  const newIds = new Map(
    nodes.map(({ item }, i) => [item, inTurn(nodeIds, i)]),
  );
  const keptNodes = nodes.map(({ number }) => number);
  const requests = select(script.requests, cut.requests).flatMap(
    ({ number, item: { client: oldClient, ...request } }) => {
      const client = renumberClient(oldClient, nodeIds.length, keptNodes);
      if (client === undefined) return [];
      return { number, item: { ...request, client } };
    },
  );
  const faults = select(script.faults, cut.faults).flatMap(
    ({ number, item }) => {
      const renamed = renameNodes(item, newIds);
      return renamed ? { number, item: renamed } : [];
    },
  );
  return { nodes, requests, faults };
}

/**
 * Returns the number of a client among fewer nodes; `undefined` if its node is
 * gone. Clients are dealt to the nodes in turn: client `c` talks to node `c % n`,
 * as that node's client number `floor(c / n)`. The client keeps both its node and
 * that number.
 */
function renumberClient(
  client: number,
  oldNodeCount: number,
  keptNodes: readonly number[],
): number | undefined {
  const newNode = keptNodes.indexOf(client % oldNodeCount);
  if (newNode === -1) return undefined;
  const turn = Math.floor(client / oldNodeCount);
  return turn * keptNodes.length + newNode;
}

/** Returns the items at some positions, or all items. */
function select<T>(
  items: readonly T[],
  only: readonly number[] | undefined,
): Numbered<T>[] {
  return items.map((item, number) => ({ number, item }))
    .filter(({ number }) => only?.includes(number) ?? true);
}

/**
 * Returns a fault with the new ids; `undefined` if it affects no node that is
 * left.
 */
function renameNodes(
  fault: Fault,
  newIds: ReadonlyMap<string, string>,
): Fault | undefined {
  if ("node" in fault) {
    const node = newIds.get(fault.node);
    return node === undefined ? undefined : { ...fault, node };
  }
  if (fault.kind === "slow") {
    const [src, dest] = [newIds.get(fault.src), newIds.get(fault.dest)];
    return src && dest ? { ...fault, src, dest } : undefined;
  }
  if (fault.kind !== "partition") return fault;
  const drops: Record<string, string[]> = {};
  for (const [oldId, newId] of newIds) {
    const senders = (fault.drops?.[oldId] ?? [])
      .flatMap((sender) => newIds.get(sender) ?? []);
    if (senders.length > 0) drops[newId] = senders;
  }
  return Object.keys(drops).length === 0 ? undefined : { ...fault, drops };
}

/**
 * Shortens the waits between the events of a script, and keeps their order.
 * `maxFaultMs` limits the wait before the end of a fault, and `maxGapMs` limits
 * all other waits.
 */
function shortenWaits(
  { requests, faults }: Script,
  { maxGapMs = Infinity, maxFaultMs = Infinity }: Cut,
): Script {
  const ends = faults.map(({ until }) => until);
  const starts = faults.map(({ at }) => at);
  const times = new Set([
    ...requests.map(({ atMs }) => atMs),
    ...starts,
    ...ends,
  ]);
  const moved = new Map<number, number>();
  let lastMs = 0;
  let savedMs = 0;
  for (const ms of [...times].sort((a, b) => a - b)) {
    const maxMs = ends.includes(ms) ? maxFaultMs : maxGapMs;
    savedMs += Math.max(0, ms - lastMs - maxMs);
    // Round to whole microseconds.
    moved.set(ms, Math.round((ms - savedMs) * 1000) / 1000);
    lastMs = ms;
  }
  const move = (ms: number) => {
    const newMs = moved.get(ms);
    if (newMs === undefined) throw new Error(`no event is due at ${ms} ms`);
    return newMs;
  };
  return {
    requests: requests.map((request) => ({
      ...request,
      atMs: move(request.atMs),
    })),
    faults: faults.map((fault) => ({
      ...fault,
      at: move(fault.at),
      until: move(fault.until),
    })),
  };
}
