// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download it
/** Measures messages and latencies of the workloads in simulation. */
import { markdownTable } from "npm:markdown-table@3.1.0";
import {
  type AnyNode,
  broadcast,
  type BroadcastAim,
  gCounter,
  gSet,
  kafka,
  pnCounter,
  txnRwRegister,
  uniqueIds,
} from "../lib/mod.ts";
import {
  broadcastWorkload,
  gCounterWorkload,
  gSetWorkload,
  pnCounterWorkload,
  Simulation,
  type SimulationOptions,
  txnRwRegisterWorkload,
  uniqueIdsWorkload,
  type Workload,
} from "../lib/testing/sim/mod.ts";
import { lastingLogs } from "./lasting_logs.ts";
import type { Suite } from "./harness.ts";
import { format } from "./report.ts";

const DURATION_MS = 20_000;

/** A workload with Maelstrom's settings. */
interface Row {
  title: string;
  setUp: (node: AnyNode) => void;
  workload: Workload;
  nodes: number;
  /** Operations per second. */
  rate?: number;
  latencyMs?: number;
  faults?: SimulationOptions["faults"];
  /** The goal for messages between nodes per operation. */
  messageGoal?: string;
  /** The goal for the time until all nodes know a value. */
  asked?: string;
}

/** Half of the operations are reads, as in Maelstrom. */
const broadcastHalf: Workload = {
  ...broadcastWorkload,
  generate: (random, index) =>
    random.chance(0.5) ? { f: "add", value: index } : { f: "read" },
};
const broadcastFor = (aim: BroadcastAim, row: Partial<Row> = {}): Row => ({
  title: `broadcast --aim ${aim}`,
  setUp: (node) => broadcast(node, { aim }),
  workload: broadcastHalf,
  nodes: 25,
  latencyMs: 100,
  ...row,
});

const kafkaAt = (nodes: number, row: Partial<Row> = {}): Row => ({
  title: "kafka",
  setUp: kafka,
  workload: lastingLogs(200),
  nodes,
  rate: 1000,
  ...row,
});

const rows: Row[] = [
  {
    title: "unique-ids",
    setUp: uniqueIds,
    workload: uniqueIdsWorkload,
    nodes: 3,
    rate: 1000,
  },
  broadcastFor("speed", {
    messageGoal: "< 30",
    asked: "< 400, < 600",
  }),
  broadcastFor("speed", {
    title: "broadcast --aim speed, 5 % of the messages lost",
    faults: [{ kind: "loss", at: 0, until: DURATION_MS, probability: 0.05 }],
  }),
  broadcastFor("thrift", {
    messageGoal: "< 20",
    asked: "< 1000, < 2000",
  }),
  { title: "g-set", setUp: gSet, workload: gSetWorkload, nodes: 5 },
  {
    title: "g-counter",
    setUp: gCounter,
    workload: gCounterWorkload,
    nodes: 3,
  },
  {
    title: "pn-counter",
    setUp: pnCounter,
    workload: pnCounterWorkload,
    nodes: 3,
  },
  kafkaAt(2),
  kafkaAt(5),
  kafkaAt(5, {
    title: "kafka, the first node cut off for 5 s",
    faults: [{ kind: "partition", at: 5000, until: 10_000, shape: "single" }],
  }),
  {
    title: "txn-rw-register",
    setUp: txnRwRegister,
    workload: txnRwRegisterWorkload,
    nodes: 2,
    rate: 1000,
  },
];

/** Runs a workload, and returns the cells of its row. */
async function cells(row: Row): Promise<string[]> {
  const { title, nodes, rate = 100, latencyMs = 0, setUp, workload } = row;
  const { metrics, reasons } = await new Simulation({
    seed: 1,
    setUp,
    workload,
    nodes,
    operations: rate * DURATION_MS / 1000,
    durationMs: DURATION_MS,
    clientTimeoutMs: 500, // otherwise too many clients wait for lost messages
    network: { latency: { distribution: "constant", meanMs: latencyMs } },
    faults: row.faults ?? [],
  }).run();
  if (reasons.length > 0) throw new Error(`${title}: ${reasons.join("; ")}`);
  const {
    "until all know": known,
    "polls behind": behind,
    ...operations
  } = metrics.latencies;
  const late = known ?? behind;
  const { betweenNodes, all } = metrics.messagesPerOperation!;
  const succeeded = Object.values(operations)
    .reduce((sum, { count }) => sum + count, 0);
  return [
    title,
    ...[nodes, latencyMs, rate].map(String),
    ...[betweenNodes, all].map(format),
    (succeeded / metrics.operations).toFixed(4),
    row.messageGoal ?? "",
    late ? [late.medianMs, late.p99Ms, late.maxMs].map(format).join(" / ") : "",
    row.asked ?? "",
    Object.entries(operations).map(([f, { maxMs }]) => `${f} ${format(maxMs)}`)
      .join(", "),
  ];
}

async function report(): Promise<{ text: string }> {
  const table = markdownTable([
    [
      "workload",
      "nodes",
      "latency, ms",
      "operations/s",
      "messages between nodes/operation",
      "all messages/operation",
      "availability",
      "goal: messages between nodes/operation",
      "stable latency, or delay of polls, ms: median / p99 / max",
      "goal: median, max",
      "longest operation, ms",
    ],
    ...await Promise.all(rows.map(cells)),
  ], { align: ["l", "r", "r", "r", "r", "r", "r", "l", "r", "l", "l"] });
  const text = `# The workloads: messages and latencies

${table}

- Measured by \`deno task bench workloads\` in simulation: ${
  DURATION_MS / 1000
} s of operations with seed 1, so the figures are the same on every machine. Messages of clients have no latency, as in Maelstrom.
- Latency: the constant latency of messages between nodes.
- All messages: including those of clients (two per operation) and services.
- Availability: the share of operations that succeeded. An operation fails if a message of its client is lost. For \`kafka\`, Maelstrom also counts crashes of its own clients as failures.
- Stable latency: the time from the first acknowledgement or read of an element to the start of the last read that lacks it, as in Maelstrom.
- Delay of polls: the age of the oldest acknowledged message that a poll lacks, or 0.
- The goals come from Fly.io's challenges. The settings of \`broadcast\` and \`kafka\` are those of the challenges.
- Figures with a real Maelstrom: \`deno task verify maelstrom\`, see [docs/nodes/workloads.md](../../docs/nodes/workloads.md#under-maelstrom).
`;
  return { text };
}

export default { report } satisfies Suite;
