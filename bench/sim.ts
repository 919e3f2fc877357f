/** Measures the speed of the simulator. */
import { processCpuMs } from "./cpu.ts";
import type { Sample, Suite } from "./harness.ts";
import { GROWING, growth } from "./sim_growth.ts";
import { broadcast, callbacks, linKv } from "../lib/mod.ts";
import {
  broadcastWorkload,
  callbacksWorkload,
  echoWorkload,
  FAULT_KINDS,
  type FaultKind,
  linKvWorkload,
  raftChecks,
  Simulation,
  type SimulationOptions,
  type Workload,
} from "../lib/testing/sim/mod.ts";
import { Playback } from "../playground/worker/playback.ts";

const OPERATIONS = 100_000;
const HOUR_MS = 3_600_000;
/** The operations of a short simulation, as in a test. */
const FEW_OPERATIONS = 3000;
/** Short simulations per round. */
const SHORT_RUNS = 5;

/** Simulates five nodes. Returns the number of messages. */
async function simulate(options: Partial<SimulationOptions>): Promise<number> {
  const { counts, violations } = await new Simulation({
    seed: 7,
    nodes: 5,
    setUp: callbacks,
    clients: 50,
    faults: [],
    ...options,
  }).run();
  if (violations[0]) throw new Error(violations[0].text);
  return counts.messages;
}

/** Encodes and decodes each message once, and does nothing else. */
function wire(count: number): number {
  let read = 0;
  for (let i = 0; i < count; i++) {
    const body = { type: "echo", echo: `please echo ${i}`, msg_id: i };
    const line = JSON.stringify({ src: "c1", dest: "n1", body });
    read += JSON.parse(line).body.msg_id === i ? 1 : 0;
  }
  return read;
}

/** Measures the cost per message. `run` returns their number. */
async function messages(run: () => Promise<number> | number): Promise<Sample> {
  const [began, cpu] = [performance.now(), processCpuMs()];
  const count = await run();
  return {
    "CPU, µs/message": (processCpuMs() - cpu) * 1000 / count,
    "throughput, messages/s": count / (performance.now() - began) * 1000,
  };
}

/** Returns a benchmark that simulates a workload. */
function simulated(
  workload: Workload,
  faults: readonly FaultKind[] = [],
): (scale: number) => Promise<Sample> {
  return (scale) =>
    messages(() =>
      simulate({ workload, faults, operations: OPERATIONS * scale })
    );
}

/** Returns a benchmark of short simulations with loss and partitions. */
function short(
  options: Partial<SimulationOptions>,
): (scale: number) => Promise<Sample> {
  return (scale) =>
    messages(async () => {
      let count = 0;
      for (let i = 0; i < SHORT_RUNS; i++) {
        count += await simulate({
          clients: 20,
          operations: FEW_OPERATIONS * scale,
          faults: ["loss", "partition"],
          ...options,
        });
      }
      return count;
    });
}

/** Simulates an hour without requests. Each node has a timer that fires every second. */
async function quietHour(scale: number): Promise<Sample> {
  const began = performance.now();
  await simulate({
    durationMs: HOUR_MS * scale,
    setUp: (node) => {
      callbacks(node);
      node.every(1000, () => {});
    },
  });
  return { "a quiet hour, ms": performance.now() - began };
}

/** Goes back to step 100,000 from a slightly later one. */
async function back(scale: number): Promise<Sample> {
  const step = OPERATIONS * scale;
  const playback = new Playback({
    seed: 7,
    nodes: 5,
    setUp: callbacks,
    workload: callbacksWorkload,
    operations: OPERATIONS * scale,
  });
  await playback.goTo({ step: step + 1000 });
  const [began, cpu] = [performance.now(), processCpuMs()];
  await playback.goTo({ step });
  return {
    "back, µs/step": (performance.now() - began) * 1000 / step,
    "back, CPU µs/step": (processCpuMs() - cpu) * 1000 / step,
  };
}

const variants: Record<string, (scale: number) => Promise<Sample>> = {
  "JSON only": (scale) => messages(() => wire(3 * OPERATIONS * scale)),
  "echo": simulated(echoWorkload),
  "callbacks": simulated(callbacksWorkload),
  "callbacks under every fault": simulated(callbacksWorkload, FAULT_KINDS),
  "short callbacks": short({ workload: callbacksWorkload }),
  "short broadcast": short({
    setUp: (node) => broadcast(node),
    workload: broadcastWorkload,
  }),
  "short lin-kv": short({
    setUp: (node) => linKv(node),
    workload: linKvWorkload,
    checks: raftChecks,
  }),
  "quiet hour": quietHour,
  "100000 steps back": back,
};

export default {
  benchmarks: {
    simulation: {
      title:
        "Five simulated nodes and 50 clients, with all messages traced and checked. Also an hour without requests, with a timer every second in each node.",
      variants: Object.keys(variants),
      base: "JSON only",
      notes: [
        "`JSON only` encodes and decodes as many messages as `callbacks` sends, once each. The simulator encodes a message once and decodes it once or twice.",
        `Short simulations have ${FEW_OPERATIONS} operations and 20 clients, with loss and partitions. The others have ${OPERATIONS}.`,
      ],
      run: (variant, scale) => variants[variant]!(scale),
    },
    growth: {
      title:
        "CPU time and messages of a simulation with ten times the operations, in ten times the simulated time.",
      variants: GROWING,
      long: true,
      run: growth,
    },
  },
} satisfies Suite;
