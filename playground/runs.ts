/**
 * The workloads that the playground offers, and the default options of its
 * simulated runs.
 */
import type { LinkedOptions, LinkedRun } from "../lib/testing/sim/link.ts";
import type { Intervention } from "../lib/testing/sim/mod.ts";
import { SIMULATION_DEFAULTS } from "../lib/testing/sim/options.ts";

/** The workloads whose nodes replicate by Raft. */
export const REPLICATED: readonly string[] = [
  "lin-kv",
  "kafka-raft",
  "txn-list-append",
  "txn-rw-register-raft",
];

/** The number of Gossip Glomers challenges. */
const CHALLENGE_COUNT = 6;
/** The simulator's default for the length of each phase of a run, in ms. */
const DEFAULT_PHASE_MS = 10_000;
/** The usual number of the clients' requests. */
const OPERATIONS = 150;

/** The names of all scenarios, first those of the challenges. Importing `SCENARIOS` would add the code of all nodes to the page. */
export const WORKLOADS: readonly string[] = [
  "echo",
  "unique-ids",
  "broadcast",
  "g-counter",
  "kafka",
  "txn-rw-register",
  ...REPLICATED,
  "lin-kv-proxy",
  "g-set",
  "pn-counter",
  "txn-list-append-proxy",
  "callbacks",
];

/** Returns a workload's title for a menu, such as "echo (challenge 1)". */
export function workloadTitle(workload: string): string {
  if (workload === "lin-kv") return "lin-kv (key-value)";
  const challenge = WORKLOADS.indexOf(workload) + 1;
  return challenge <= CHALLENGE_COUNT
    ? `${workload} (challenge ${challenge})`
    : workload;
}

/** Returns a workload's name without the suffix for its implementation. */
export function baseWorkload(workload: string): string {
  return workload.replace(/-(proxy|raft)$/, "");
}

/** Whether the run's nodes are the library's Raft replicas, whose logs can be shown. */
export function isReplicated({ workload, source }: LinkedRun): boolean {
  return source === undefined && REPLICATED.includes(workload);
}

/** Options of {@linkcode createRun}. */
export interface Choices extends
  Partial<
    Pick<
      LinkedOptions,
      | "nodes"
      | "seed"
      | "operations"
      | "durationMs"
      | "faults"
      | "interventions"
    >
  > {
  /** The mean latency between nodes, in ms. */
  meanMs?: number;
  /** The timeout of the nodes' RPCs, in ms. */
  rpcTimeoutMs?: number;
  clients?: number;
  clientTimeoutMs?: number;
  /** The nodes' code, instead of the library's nodes. */
  source?: string;
}

/**
 * Creates a run that is slow enough to watch. Clients' messages take time, too, and
 * the run ends soon after the faults.
 */
export function createRun(workload: string, choices: Choices = {}): LinkedRun {
  const { meanMs = 120, rpcTimeoutMs = 2000, source, ...options } = choices;
  const run: LinkedRun = {
    workload,
    options: {
      seed: 1,
      nodes: 5,
      operations: OPERATIONS,
      durationMs: 20_000,
      recoveryMs: 8000,
      clientTimeoutMs: 3000,
      quietMs: 4000,
      network: {
        latency: { distribution: "uniform", meanMs },
        clientLatency: { distribution: "constant", meanMs: meanMs / 2 },
      },
      nodeOptions: { rpcTimeoutMs },
      ...options,
    },
  };
  return source === undefined ? run : { ...run, source };
}

/**
 * Creates the first run of a user's node. Counters get a faster network,
 * because their nodes compete for one key and would often time out.
 */
export function ownRun(workload: string): LinkedRun {
  const usesStore = workload.endsWith("counter");
  return createRun(
    workload,
    usesStore ? { nodes: 3, meanMs: 40 } : { nodes: 3 },
  );
}

/** Returns options in which a client sends requests. The first lessons have none. */
export function withRequests(options: LinkedOptions): LinkedOptions {
  if (options.operations !== 0) return options;
  return { ...options, operations: OPERATIONS, clients: options.clients ?? 1 };
}

/** Returns a copy of a run that has no interventions, with the given ones. An empty list adds no field. */
export function addInterventions(
  run: LinkedRun,
  interventions: readonly Intervention[],
): LinkedRun {
  const { options, ...rest } = run;
  if (interventions.length === 0) return { ...rest, options };
  return { ...rest, options: { ...options, interventions } };
}

/** Returns a run without its interventions. A run that has none is returned as it is. */
export function withoutInterventions(run: LinkedRun): LinkedRun {
  const { options: { interventions, ...options }, ...rest } = run;
  return interventions === undefined ? run : { ...rest, options };
}

/**
 * The settings with which the page runs Gyre's own nodes: no random
 * disturbances, and Raft with disks, as in its paper.
 */
export const TEXTBOOK = { isCalm: true, hasDisks: true } as const;

/**
 * The Raft demo: five nodes that elect a leader and serve a client. The
 * `__PURE__` marks let the bundler leave it out of the worker.
 */
export const RAFT_DEMO: LinkedRun = /* @__PURE__ */ Object.assign(
  /* @__PURE__ */ createRun("lin-kv", {
    seed: 1,
    clients: 1,
    meanMs: 30,
    operations: 200,
    durationMs: 40_000,
    clientTimeoutMs: 1500, // so that a lost request doesn't seem to be a lasting fault
  }),
  TEXTBOOK,
);

/** Returns the time until which clients send requests, in ms. Interventions are possible until then. */
export function activeUntil(
  { durationMs = DEFAULT_PHASE_MS }: LinkedOptions,
): number {
  return durationMs;
}

/** Returns options with which clients go on for longer, at the same rate. */
export function lengthen(
  options: LinkedOptions,
  factor: number,
): LinkedOptions {
  const { operations = SIMULATION_DEFAULTS.operations } = options;
  return {
    ...options,
    operations: operations * factor,
    durationMs: activeUntil(options) * factor,
  };
}

/** Returns the earliest end of a run without violations, in ms. */
export function earliestEndMs(options: LinkedOptions): number {
  const { recoveryMs = DEFAULT_PHASE_MS, quietMs = DEFAULT_PHASE_MS } = options;
  return activeUntil(options) + recoveryMs + 2 * quietMs;
}
