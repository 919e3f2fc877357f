/** Draws the diagrams in docs/. Each shows a seed of `deno task sim`, some with other faults. */
import {
  diagram,
  type DiagramOptions,
  type Fault,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { partitionDrops } from "../../../lib/testing/sim/cluster/partition_drops.ts";
import type { ReplicaOptions } from "../../../lib/protocols/raft/replica.ts";
import { oneOf } from "../../../lib/util/usage.ts";
import { readTask } from "../../../scripts/options.ts";
import { describe, KINDS, roles } from "./raft.ts";
import { createReplicaSetUp } from "../../../lib/testing/sim/scenarios/replicas.ts";
import { plan } from "../../../lib/tools/search/nodes/plan.ts";

/** A run to draw. */
interface Run {
  seed: number;
  operations: number;
  /** The faults. By default none. */
  faults?: readonly Fault[];
  /** The workload, if it differs from the file's name. */
  workload?: string;
  /** The part to draw. By default all. */
  drawn?: DiagramOptions;
  /** Options of Raft, if the diagram shows roles and log entries. */
  raft?: ReplicaOptions;
}

/** n0 is isolated for 1.2 s. */
const CUT_OFF: Fault = {
  kind: "partition",
  shape: "single",
  drops: partitionDrops("single", ["n0", "n1", "n2"]),
  at: 3030,
  until: 4225,
};

/** The other nodes are isolated from each other for 0.4 s, and then elect a new leader. */
const APART: Fault = {
  kind: "partition",
  shape: "halves",
  drops: { n1: ["n2"], n2: ["n1"] },
  at: 3530,
  until: 3930,
};

/** A run of Raft with a short election timeout, for short diagrams. */
const LEADERS = {
  ...{ workload: "lin-kv", seed: 20, operations: 80 },
  raft: { electionTimeoutMs: 200 },
};
const NODES = { lanes: ["n0", "n1", "n2"], laneGap: 220 };

/** The runs by file name. The seeds were chosen for what they show. */
const RUNS: Readonly<Record<string, Run>> = {
  echo: { seed: 63, operations: 3 },
  "unique-ids": { seed: 63, operations: 3 },
  broadcast: { seed: 58, operations: 4 },
  "g-set": { seed: 58, operations: 4 },
  "g-counter": { seed: 63, operations: 4 },
  "pn-counter": { seed: 65, operations: 4 },
  kafka: {
    ...{ seed: 28, operations: 8 },
    drawn: { fromMs: 1400, toMs: 3450 },
  },
  "txn-rw-register": { seed: 58, operations: 4 },
  "txn-list-append": {
    ...{ seed: 20, operations: 40, raft: {} },
    drawn: { fromMs: 5724, toMs: 5766 },
  },
  "lin-kv": {
    ...{ seed: 19, operations: 40, raft: {} },
    drawn: { fromMs: 6731.9, toMs: 6804 },
  },
  "raft-election": {
    ...LEADERS,
    faults: [{ kind: "crash", node: "n0", at: 3030, until: 3930 }],
    drawn: { ...NODES, fromMs: 3180, toMs: 3215 },
  },
  "raft-cut-off": {
    ...LEADERS,
    faults: [CUT_OFF, APART],
    drawn: { ...NODES, fromMs: 3029, toMs: 3268 },
  },
  "raft-conflict": {
    ...LEADERS,
    faults: [CUT_OFF, APART],
    drawn: { ...NODES, fromMs: 4224, toMs: 4241 },
  },
};
/** The time at which the clients' requests end, in ms. The rest is similar in all runs. */
const UNTIL_MS = 9990;

/** Returns the options of runs with Raft: a latency of 5 ms, and the replicas' options. */
function raftOptions(
  workload: string,
  options: ReplicaOptions,
  trace: string[],
): Partial<SimulationOptions> {
  return {
    network: { latency: { distribution: "constant", meanMs: 5 } },
    setUp: createReplicaSetUp(workload, { compactAfter: 1000, ...options }),
    checks: [roles(trace)],
  };
}

/** Runs a seed. Returns its trace, and the part to draw. */
async function play(
  name: string,
): Promise<{ trace: string[]; drawn: DiagramOptions }> {
  const { workload = name, seed, operations, faults = [], raft, drawn } =
    RUNS[name]!;
  const choices = {
    ...{ workload, seed, operations, nodes: 3, needs: 2 },
    ...{ faults: [], bytes: false },
  };
  const trace: string[] = [];
  const planned = await plan(choices);
  const options = {
    ...planned.options,
    faults,
    ...raft && raftOptions(workload, raft, trace),
  };
  const { outcome, history } = await new Simulation({
    ...options,
    onTrace: (line) => trace.push(line),
  }).run();
  if (outcome !== "pass") throw new Error(`${name}: ${outcome}`);
  const { fromMs = 0, toMs = UNTIL_MS } = drawn ?? {};
  const clients = history.filter(({ invokedAt }) =>
    invokedAt >= fromMs && invokedAt < toMs
  ).map(({ process }) => process.replace(/\..*/, ""));
  const lanes = [...new Set([...clients.sort(), "n0", "n1", "n2"])];
  return {
    trace,
    drawn: {
      ...{ lanes, toMs },
      ...raft && { describe, types: KINDS },
      ...drawn,
    },
  };
}

/** Returns the diagrams by file name. */
export async function drawRuns(): Promise<Map<string, string>> {
  const drawings = new Map<string, string>();
  for (const name of Object.keys(RUNS)) {
    const { trace, drawn } = await play(name);
    drawings.set(`${name}.svg`, diagram(trace, drawn));
  }
  return drawings;
}

if (import.meta.main) {
  const { values: { trace: name } } = readTask({
    name: "deno run -A tests/docs/pictures/main.ts",
    does:
      "draws the runs in docs/nodes/workloads.md and docs/clusters/raft.md again",
    flags: {
      trace: {
        value: "NAME",
        help:
          'print the events of docs/runs/NAME.svg instead, one per line: see "Trace" in docs/nodes/testing.md',
        parse: oneOf(Object.keys(RUNS)),
      },
    },
  });
  if (name === undefined) {
    for (const [file, drawing] of await drawRuns()) {
      const path = new URL(`../../../docs/runs/${file}`, import.meta.url);
      Deno.writeTextFileSync(path, drawing);
    }
  } else {
    const { trace, drawn: { fromMs = 0, toMs = Infinity } } = await play(name);
    for (const line of trace) {
      const { t } = JSON.parse(line);
      if (t >= fromMs && t <= toMs) console.log(line);
    }
  }
}
