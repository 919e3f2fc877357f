/** Cuts a drawn run down to some of its nodes, requests, faults and time. */
import type { Fault } from "../../../testing/trace/fault.ts";
import { Random } from "../../../util/random.ts";
import type { Cut } from "../engine.ts";
import { MAX_BUSY_MS, type ScriptedRun } from "./draw_run.ts";
import type { Script } from "../../runner/script.ts";

/** The load ends this long after the last request or fault, in ms. */
const END_MS = 1;
/** One of this many timings has the slowest nodes. */
const SLOW_EVERY = 3;

/** Returns the numbers of the nodes, requests and faults that a cut leaves. */
export function partsOf(
  run: ScriptedRun,
  cut: Cut,
): Record<"nodes" | "requests" | "faults", number[]> {
  const { nodeIds, script } = run;
  const left = (list: readonly unknown[], only?: readonly number[]) =>
    [...list.keys()].filter((i) => only?.includes(i) ?? true);
  const nodes = left(nodeIds, cut.nodes);
  const names = namesOf(nodeIds, nodes);
  return {
    nodes,
    requests: left(script.requests, cut.requests).filter((i) =>
      nodes.includes(script.requests[i]!.client % nodeIds.length)
    ),
    faults: left(script.faults, cut.faults).filter((i) =>
      renamed(script.faults[i]!, names) !== undefined
    ),
  };
}

/** Applies a cut. The time limit of the result is the end of its script. */
export function cutRun(run: ScriptedRun, cut: Cut): ScriptedRun {
  const { nodes, requests, faults } = partsOf(run, cut);
  const { timing = 0 } = cut;
  const count = run.nodeIds.length;
  const names = namesOf(run.nodeIds, nodes);
  const script = squeezed({
    requests: requests.map((i) => {
      const { client, ...request } = run.script.requests[i]!;
      const turn = Math.floor(client / count);
      const node = nodes.indexOf(client % count);
      return { ...request, client: turn * nodes.length + node };
    }),
    faults: faults.map((i) => renamed(run.script.faults[i]!, names)!),
  }, cut);
  const ends = script.faults.map(({ until }) => until);
  return {
    ...run,
    seed: timing > 0
      ? new Random(run.seed, `timing ${timing}`).int(2 ** 32)
      : run.seed,
    // Slow nodes widen the window of a race.
    pace: timing % SLOW_EVERY === 1
      ? { ...run.pace!, busyMs: MAX_BUSY_MS }
      : run.pace,
    waitMs: cut.waitMs,
    nodeIds: [...names.values()],
    concurrency: nodes.length === count
      ? run.concurrency
      : Math.ceil(run.concurrency / count) * nodes.length,
    timeLimitMs: Math.max(script.requests.at(-1)?.atMs ?? 0, ...ends) + END_MS,
    script,
  };
}

/** Returns the new id of each node that is left, by its old id. */
function namesOf(
  nodeIds: readonly string[],
  nodes: readonly number[],
): Map<string, string> {
  return new Map(nodes.map((node, i) => [nodeIds[node]!, nodeIds[i]!]));
}

/** Returns a fault with the new ids; `undefined` if it affects no node that is left. */
function renamed(
  fault: Fault,
  names: ReadonlyMap<string, string>,
): Fault | undefined {
  if ("node" in fault) {
    const node = names.get(fault.node);
    return node === undefined ? undefined : { ...fault, node };
  }
  if (fault.kind === "slow") {
    const [src, dest] = [names.get(fault.src), names.get(fault.dest)];
    return src && dest ? { ...fault, src, dest } : undefined;
  }
  if (fault.kind !== "partition") return fault;
  const drops = [...names].map(([old, id]) =>
    [
      id,
      fault.drops![old]?.flatMap((src) => names.get(src) ?? []) ?? [],
    ] as const
  ).filter(([, senders]) => senders.length > 0);
  return drops.length === 0
    ? undefined
    : { ...fault, drops: Object.fromEntries(drops) };
}

/** Shortens the waits between the events of a script, and keeps their order. */
function squeezed(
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
  let [lastMs, savedMs] = [0, 0];
  for (const ms of [...times].sort((a, b) => a - b)) {
    const maxMs = ends.includes(ms) ? maxFaultMs : maxGapMs;
    savedMs += Math.max(0, ms - lastMs - maxMs);
    moved.set(ms, Math.round((ms - savedMs) * 1000) / 1000);
    lastMs = ms;
  }
  return {
    requests: requests.map((one) => ({ ...one, atMs: moved.get(one.atMs)! })),
    faults: faults.map((fault) => ({
      ...fault,
      at: moved.get(fault.at)!,
      until: moved.get(fault.until)!,
    })),
  };
}
