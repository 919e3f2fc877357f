/**
 * Users keep seeds and links, so each random draw must stay as it is. These short
 * runs cover the variants that a seed or a link can choose.
 */
import { assertEquals } from "@std/assert";
import { FAULT_KINDS, Simulation } from "../../../lib/testing/sim/mod.ts";
import type {
  LinkedOptions,
  LinkedRun,
} from "../../../lib/testing/sim/link.ts";
import { toSimulationOptions } from "../../../lib/testing/sim/scenarios/linked_run.ts";

const SHORT = {
  operations: 12,
  durationMs: 1000,
  recoveryMs: 200,
  quietMs: 300,
};
/** Raft's disturbances end after six seconds. */
const BEYOND_DISTURBANCES = { durationMs: 6500, quietMs: 600 };
const SLOW_NETWORK = {
  latency: { distribution: "constant", meanMs: 40 },
} as const;
const SMALL_PIPES = { maxLineBytes: 500, maxOutputBytes: 2000 };

function testSeed(
  name: string,
  hash: string,
  options: LinkedOptions,
  run: Partial<LinkedRun> = {},
): void {
  Deno.test(`known seeds: ${name}`, async () => {
    const link = {
      workload: "lin-kv",
      ...run,
      options: { ...SHORT, ...options },
    };
    assertEquals(
      (await new Simulation(toSimulationOptions(link)).run()).hash,
      hash,
    );
  });
}

testSeed("Raft with disks and short timeouts", "51ca54b75952d9a3", {
  seed: 0,
  faults: ["crash", "duplication"],
});
testSeed("Raft without disturbances", "889d6f168689a697", {
  seed: 18,
  faults: ["crash"],
});
testSeed("Raft with extra elections", "43e748496db29f3d", {
  seed: 11,
  ...BEYOND_DISTURBANCES,
  faults: ["crash"],
});
testSeed("Raft with extra elections and wiped disks", "aed7cde64d2aa339", {
  seed: 9,
  durationMs: 2000,
  faults: ["wipe"],
});
testSeed("Raft in a storm", "18e07483d1bef125", {
  seed: 7,
  durationMs: 300,
  faults: ["crash"],
});
testSeed("Raft in a storm on a slow network", "596bc50f4528bb30", {
  seed: 10,
  network: SLOW_NETWORK,
  faults: ["duplication"],
});
testSeed("Raft with too many operations for a storm", "c858694ae22dd863", {
  seed: 3,
  operations: 1000,
  onlyOperations: [500],
});
testSeed(
  "calm Raft with disks and plain elections",
  "d7fe2c4e366a69c8",
  { seed: 3, faults: ["crash"] },
  { isCalm: true, hasDisks: true, hasPlainElections: true },
);
testSeed(
  "kafka, whose operations depend on the client",
  "1169c6acee5ad341",
  { seed: 1, nodes: 2 },
  { workload: "kafka", leavesOut: true },
);
testSeed(
  "callbacks with all faults",
  "dfe232d36bf39442",
  { seed: 2, operations: 80, clientTimeoutMs: 20, faults: FAULT_KINDS },
  { workload: "callbacks" },
);
testSeed(
  "callbacks on pipes with all faults",
  "aa7bbf5a66f6a9ef",
  {
    seed: 1,
    operations: 80,
    clientTimeoutMs: 20,
    faults: FAULT_KINDS,
    bytes: SMALL_PIPES,
  },
  { workload: "callbacks" },
);
