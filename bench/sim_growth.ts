/** Measures how the CPU time of simulations grows with the number of operations. */
import { processCpuMs } from "./cpu.ts";
import type { Sample } from "./harness.ts";
import { Simulation, type Workload } from "../lib/testing/sim/mod.ts";
import type { Scenario } from "../lib/testing/sim/scenarios/scenario.ts";
import { SCENARIOS } from "../lib/testing/sim/scenarios/scenarios.ts";

const OPERATIONS = 1500;
const FACTOR = 10;
/** The simulated time per operation, in ms. */
const INTERVAL_MS = 10 / 3;
/** Simulations before the measured one. V8 compiles the code meanwhile. */
const WARM_UPS = 3;

/** A set whose clients read it only at the end. Otherwise each read returns all elements so far. */
function withoutReads(scenario: Scenario): Scenario {
  const workload: Workload = {
    ...scenario.workload,
    generate: (_, index) => ({ f: "add", value: index }),
  };
  return { ...scenario, workload };
}

// Each transaction of this one reads and writes all lists, so its time grows with their square.
const { "txn-list-append-proxy": _, ...scenarios } = SCENARIOS;

const measured: Readonly<Record<string, Scenario>> = {
  ...scenarios,
  "broadcast without reads": withoutReads(scenarios["broadcast"]!),
  "g-set without reads": withoutReads(scenarios["g-set"]!),
};

/** The names of the measured workloads. */
export const GROWING: readonly string[] = Object.keys(measured);

/**
 * Compares a simulation with one of ten times the operations, in ten times the
 * simulated time.
 *
 * @param name The workload, one of {@linkcode GROWING}.
 * @param scale Factor for the number of operations.
 */
export async function growth(name: string, scale: number): Promise<Sample> {
  const { setUp, workload, checks, crashes } = measured[name]!;
  const simulate = async (operations: number) => {
    const began = processCpuMs();
    const { counts, reasons } = await new Simulation({
      seed: 7,
      nodes: 5,
      clients: 20,
      operations,
      durationMs: operations * INTERVAL_MS,
      faults: ["loss", "partition"],
      ...{ setUp, workload, checks, crashes },
    }).run();
    if (reasons[0]) throw new Error(`${name}: ${reasons[0]}`);
    return { cpuMs: processCpuMs() - began, messages: counts.messages };
  };
  const operations = Math.round(OPERATIONS * scale);
  for (let i = 0; i < WARM_UPS; i++) await simulate(operations);
  const few = await simulate(operations);
  const many = await simulate(FACTOR * operations);
  return {
    "CPU time, ×": many.cpuMs / few.cpuMs,
    "messages, ×": many.messages / few.messages,
  };
}
