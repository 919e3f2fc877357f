/** Simulations that take about a millisecond. */
import {
  type AnyNode,
  echoWorkload,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";

export function echoNode(node: AnyNode): void {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}

/** Two nodes get two echo requests within a second. Messages between nodes take 10 ms. */
export const SMALL_RUN = {
  seed: 1,
  nodes: 2,
  setUp: echoNode,
  workload: echoWorkload,
  operations: 2,
  durationMs: 1000,
  recoveryMs: 0,
  quietMs: 100,
  network: { latency: { distribution: "constant", meanMs: 10 } },
} as const satisfies SimulationOptions;

export function smallRun(options: Partial<SimulationOptions> = {}): Simulation {
  return new Simulation({ ...SMALL_RUN, ...options });
}

/** Returns a simulation without operations that has stopped at 300 ms, its first node, and its further events. */
export async function idleRun(options: Partial<SimulationOptions> = {}) {
  const nodes: AnyNode[] = [];
  const events: Record<string, unknown>[] = [];
  const simulation = smallRun({
    operations: 0,
    setUp: (node) => {
      nodes.push(node);
      echoNode(node);
    },
    onTrace: (line) => events.push(JSON.parse(line)),
    ...options,
  });
  await simulation.runUntil({ atMs: 300 });
  events.length = 0;
  return {
    simulation,
    events,
    n0: nodes.find(({ nodeId }) => nodeId === "n0")!,
  };
}

/** Returns the class and message of the error with which options are rejected, if they are. */
export function errorFor(options: object): string | undefined {
  try {
    smallRun(options);
    return undefined;
  } catch (error) {
    return String(error);
  }
}
