/** Measures how messages and memory grow with the size of a simulated cluster. */
import {
  type AnyNode,
  broadcast,
  echo,
  gCounter,
  gSet,
  linKv,
} from "../lib/mod.ts";
import {
  broadcastWorkload,
  echoWorkload,
  gCounterWorkload,
  gSetWorkload,
  linKvWorkload,
  Simulation,
  type Workload,
} from "../lib/testing/sim/mod.ts";
import type { Sample, Suite } from "./harness.ts";

const SIZES = [10, 100, 1000];
const DURATION_MS = 1000;
const OPERATIONS = 100;
const workloads: Record<string, [(node: AnyNode) => void, Workload]> = {
  echo: [echo, echoWorkload],
  "g-counter": [gCounter, gCounterWorkload],
  "g-set": [gSet, gSetWorkload],
  broadcast: [broadcast, broadcastWorkload],
  "lin-kv": [linKv, linKvWorkload],
};

const { gc } = globalThis as unknown as { gc(): void };
function heapUsed(): number {
  gc();
  return Deno.memoryUsage().heapUsed;
}

/** Runs a cluster, and returns its figures. */
async function measure(name: string, size: number): Promise<Sample> {
  const [setUp, workload] = workloads[name]!;
  let nodes: AnyNode[] = [];
  const run = async () => {
    const { metrics, reasons } = await new Simulation({
      seed: 1,
      setUp(node: AnyNode) {
        nodes.push(node);
        setUp(node);
      },
      workload,
      nodes: size,
      clients: 10,
      operations: OPERATIONS,
      durationMs: DURATION_MS,
      network: { latency: { distribution: "constant", meanMs: 1 } },
      faults: [],
      maxEvents: 100_000_000,
    }).run();
    if (reasons.length > 0) throw new Error(`${name}: ${reasons.join("; ")}`);
    return metrics.messagesPerOperation!.betweenNodes;
  };
  const perOperation = await run();
  const full = heapUsed();
  nodes = [];
  const bytes = (full - heapUsed()) / size;
  return {
    "messages between nodes/operation": perOperation,
    "memory of a node, KiB": bytes / 1024,
  };
}

export default {
  rounds: 1,
  benchmarks: Object.fromEntries(
    Object.keys(workloads).map((name) => [name, {
      title: "Clusters of growing size. The largest take minutes.",
      variants: SIZES.map((size) => `${size} nodes`),
      run: (variant) => measure(name, parseInt(variant)),
    }]),
  ),
} satisfies Suite;
