// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download it
/** Measures the latency, messages and downtime of `lin-kv` on Raft. */
import { markdownTable } from "npm:markdown-table@3.1.0";
import { type AnyNode, linKv, Node } from "../lib/mod.ts";
import { raftOf } from "../lib/protocols/raft/inspection.ts";
import {
  type Fault,
  type Latency,
  linKvWorkload,
  Simulation,
  type SimulationOptions,
} from "../lib/testing/sim/mod.ts";
import { waits } from "./cluster.ts";
import type { Suite } from "./harness.ts";
import { AT_ONCE, quantile, requestOf, throughput } from "./raft_throughput.ts";
import { format, machine } from "./report.ts";

/** The longest time until a cluster is ready, in ms. */
const BEGUN_MS = 1000;
/** Number of seeds for the downtime. */
const SEEDS = 20;
/** Runs of measurements in real time. */
const ROUNDS = 3;
/** The time of the leader's crash, or of a partition's end. */
const AT_MS = 10_000;
/** The default election timeout. */
const DEFAULT_MS = 400;

const { probe: _, ...workload } = linKvWorkload;

function simulate(
  { operationsPerSecond, durationMs, latency, ...options }:
    & Pick<SimulationOptions, "seed" | "nodes" | "setUp" | "faults">
    & { operationsPerSecond: number; durationMs: number; latency: Latency },
): Simulation {
  return new Simulation({
    ...options,
    workload,
    durationMs,
    operations: operationsPerSecond * durationMs / 1000,
    clients: 20 * (options.nodes ?? 3),
    network: { latency },
  });
}

/** Returns the median of each column. */
function medians(rows: readonly number[][]): number[] {
  return rows[0]!.map((_, at) => quantile(rows.map((row) => row[at]!), 0.5));
}

/** Formats the median and another quantile. */
function spread(values: readonly number[], part: number): string {
  return [0.5, part].map((part) => format(quantile(values, part))).join(" / ");
}

function constant(meanMs: number): Latency {
  return { distribution: "constant", meanMs };
}

/** Measures latency and messages without faults. n0 leads, because it requests votes first. */
async function healthy(nodes: number, latencyMs: number, rate: number) {
  const { history, metrics } = await simulate({
    ...{ seed: 1, nodes, operationsPerSecond: rate, durationMs: 5000 },
    latency: constant(latencyMs),
    setUp: (node) => linKv(node),
  }).run();
  const took = (isLeader: boolean) =>
    history.filter(({ invokedAt, status, node }) =>
      invokedAt > BEGUN_MS && status !== "info" && (node === "n0") === isLeader
    ).map(({ invokedAt, completedAt }) => completedAt - invokedAt);
  return {
    atLeader: took(true),
    atOthers: took(false),
    messages: metrics.messagesPerOperation!.betweenNodes,
  };
}

/**
 * Measures the downtime in ms after a partition ends or the leader crashes, for each
 * seed. Also counts unnecessary elections before that.
 */
async function standstill(
  latency: Latency,
  electionTimeoutMs: number,
  fault?: Fault,
) {
  const times: number[] = [];
  let elections = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const nodes: AnyNode[] = [];
    const simulation = simulate({
      ...{ seed, operationsPerSecond: 200, durationMs: AT_MS + 5000, latency },
      faults: fault ? [fault] : [],
      setUp(node) {
        linKv(node, { electionTimeoutMs });
        nodes.push(node);
      },
    });
    await simulation.runUntil({ atMs: AT_MS });
    const termOf = (node: AnyNode) => raftOf(node)!.currentTerm;
    nodes.sort((a, b) => termOf(b) - termOf(a));
    elections += termOf(nodes[0]!) - 1;
    const leader = nodes.find((node) => raftOf(node)!.role === "leader");
    if (leader && !fault) {
      await simulation.intervene({ kind: "crash", node: leader.nodeId });
    }
    await simulation.runUntil({ atMs: AT_MS + 5000 });
    const ends = simulation.history.filter((
      { status, invokedAt, completedAt },
    ) =>
      status === "ok" &&
      // Replies that the leader sent before its crash still arrive for a while.
      (fault ? completedAt : invokedAt) > AT_MS
    ).map(({ completedAt }) => completedAt - AT_MS);
    times.push(Math.min(...ends));
  }
  return { times, elections };
}

/** Compares operations of three processes with echo requests. Returns the difference of the medians in ms, at the leader and at the followers. */
async function aboveEcho(): Promise<number[]> {
  const rounds: number[][] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const echoes = await waits("echo", (echo) => ({ type: "echo", echo }));
    const [leader, ...others] = await waits("lin-kv", requestOf);
    const echo = quantile(echoes.flat(), 0.5);
    rounds.push(
      [leader!, others.flat()].map((times) => quantile(times, 0.5) - echo),
    );
  }
  return medians(rounds);
}

/** A row of the table of goals. */
function goal(
  what: string,
  atMost: number,
  ms: number,
  shown: string = format(ms),
): string[] {
  return [what, shown, format(atMost), ms <= atMost ? "yes" : "no"];
}

/** Measures the throughput of 3, 5 and 7 nodes. Returns the rounds by size. */
async function throughputs(): Promise<Map<number, number[][]>> {
  const most = new Map([3, 5, 7].map((nodes) => [nodes, [] as number[][]]));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [nodes, rows] of most) {
      rows.push(await throughput({ Node, linKv }, nodes));
    }
  }
  return most;
}

/** Measures healthy clusters. Returns the rows of their table, and adds to `goals`. */
async function latencies(goals: string[][]): Promise<string[][]> {
  const rates: string[][] = [];
  for (const nodes of [3, 5, 7]) {
    for (const latencyMs of [0, 10, 100]) {
      for (const rate of [30, 1000]) {
        const { atLeader, atOthers, messages } = await healthy(
          nodes,
          latencyMs,
          rate,
        );
        rates.push([
          ...[nodes, latencyMs, rate].map(String),
          spread(atLeader, 0.99),
          spread(atOthers, 0.99),
          format(messages),
        ]);
        if (nodes === 3 && latencyMs === 10 && rate === 1000) {
          const what = "p50 at a follower, latency 10 (2.2 round trips)";
          goals.push(goal(what, 2.2 * 2 * latencyMs, quantile(atOthers, 0.5)));
        }
      }
    }
  }
  return rates;
}

/** Measures downtimes. Returns the rows of their table, and adds to `goals`. */
async function downtimes(goals: string[][]): Promise<string[][]> {
  const split: Fault = {
    kind: "partition",
    shape: "apart",
    at: AT_MS - 2000,
    until: AT_MS,
  };
  const timeouts: string[][] = [];
  const healed: string[][] = [];
  for (
    const [title, latency] of [
      ["0", constant(0)],
      ["10", constant(10)],
      ["100", constant(100)],
      ["100, exponential", { distribution: "exponential", meanMs: 100 }],
    ] as const
  ) {
    for (const electionTimeoutMs of [100, 200, 300, DEFAULT_MS, 800]) {
      const { times, elections } = await standstill(latency, electionTimeoutMs);
      timeouts.push([
        title,
        String(electionTimeoutMs),
        spread(times, 1),
        format(elections / SEEDS),
      ]);
      if (electionTimeoutMs === DEFAULT_MS) {
        const what = `downtime after the leader's crash, latency ${title}`;
        const atMost = 2 * 2 * DEFAULT_MS;
        goals.push(goal(what, atMost, Math.max(...times), spread(times, 1)));
      }
    }
    const { times } = await standstill(latency, DEFAULT_MS, split);
    const what = `downtime after a partition, latency ${title}`;
    healed.push(goal(what, 1000, Math.max(...times), spread(times, 1)));
  }
  goals.push(...healed);
  return timeouts;
}

async function report(): Promise<{ text: string }> {
  const [leader, others] = await aboveEcho(); // first, while this process has no garbage
  const most = await throughputs();
  const goals = [
    goal("p50 at the leader, minus that of echo", 2, leader!),
    goal("p50 at a follower, minus that of echo", 2, others!),
  ];
  const rates = await latencies(goals);
  const timeouts = await downtimes(goals);
  const text = `# Raft: lin-kv

## Goals

${
  markdownTable([["", "ms", "at most", "met"], ...goals], {
    align: ["l", "r", "r", "l"],
  })
}

- The cluster has 3 nodes and the default settings: an election timeout of ${DEFAULT_MS} to ${
  2 * DEFAULT_MS
} ms, and a heartbeat every 50 ms.
- The comparison with echo uses real processes, no latency, and 1,000 requests per second.
- Downtime is the time until an operation succeeds: the median and the maximum of ${SEEDS} seeds. The goal applies to the maximum; after a crash, it is two election timeouts. The partition isolates every node.
- Exponential latency is 100 ms on average, but one message in a hundred takes 460 ms or more. An election and its first entry take three round trips of such messages.

## Latencies and messages

${
  markdownTable([
    [
      "nodes",
      "latency, ms",
      "operations/s",
      "at the leader, ms: p50 / p99",
      "at a follower, ms: p50 / p99",
      "messages between nodes/operation",
    ],
    ...rates,
  ], { align: "r" })
}

Peak throughput with all nodes in one thread and ${AT_ONCE} operations in flight, half of them writes:

${
  markdownTable([
    ["nodes", "operations/s", "ms: p50", "p99"],
    ...[...most].map(([nodes, rows]) => [nodes, ...medians(rows)].map(format)),
  ], { align: "r" })
}

- Latency is the one-way delay between nodes. An operation takes one round trip at the leader, and two at a follower.
- Throughput is measured in the thread's CPU time, because the machine is shared.

## The election timeout

${
  markdownTable([
    [
      "latency, ms",
      "shortest election timeout, ms",
      "downtime after the leader's crash, ms: median / maximum",
      "needless elections in 10 s",
    ],
    ...timeouts,
  ], { align: "r" })
}

Each row has 3 nodes, ${SEEDS} seeds and 200 operations/s. The leader crashes after 10 s without faults. Every election in that time is needless, except the first.

Measured by \`deno task bench raft\` on ${
  machine({})
}. Except for throughput and the comparison with echo, the figures come from simulation, and are the same on every machine. Clients' messages have no latency, as in Maelstrom. [maelstrom.md](maelstrom.md) has results with a real Maelstrom.
`;
  return { text };
}

export default { report } satisfies Suite;
