import { assert, assertEquals } from "@std/assert";
import {
  linKvWorkload,
  type SimulationOptions,
} from "../../../../lib/testing/sim/mod.ts";
import {
  MAX_SNAPSHOT_ENTRIES,
  type ReplicaSnapshot,
} from "../../../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { createReplicaSetUp } from "../../../../lib/testing/sim/scenarios/replicas.ts";
import { smallRun } from "../../../support/sim/small_run.ts";

function start(options: Partial<SimulationOptions> = {}) {
  const simulation = smallRun({
    setUp: createReplicaSetUp("lin-kv", {
      heartbeatMs: 50,
      electionTimeoutMs: 200,
      compactAfter: 1000,
    }),
    workload: linKvWorkload,
    operations: 0,
    ...options,
  });
  const shown = (node: number) =>
    simulation.snapshot().nodes[node]?.shown as ReplicaSnapshot | undefined;
  return { simulation, shown };
}

Deno.test("a replica shows its votes as a candidate, and its followers as the leader", async () => {
  const { simulation, shown } = start();
  await simulation.step();
  assertEquals(
    simulation.snapshot().nodes.map(({ shown, shownError }) =>
      shown ?? shownError
    ),
    [undefined, undefined],
  );
  await simulation.runUntil({ when: () => shown(0)?.role === "candidate" });
  assertEquals([shown(0)?.votes, shown(0)?.votedFor], [1, "n0"]);
  await simulation.runUntil({ atMs: 400 });
  const { role, votes, election, followers, lastIndex } = shown(0)!;
  assertEquals([role, votes, election], ["leader", undefined, undefined]);
  assertEquals(followers?.at(-1), {
    node: "n1",
    nextIndex: lastIndex + 1,
    matchIndex: lastIndex,
  });
});

Deno.test("a follower shows the time until its election, which also runs between ticks", async () => {
  const { simulation, shown } = start({
    faults: [{ kind: "crash", node: "n0", at: 400, until: 1000 }],
  });
  await simulation.runUntil({ atMs: 420 });
  const { leftMs, ofMs } = shown(1)!.election!;
  assert(ofMs >= 200 && ofMs <= 400 && leftMs <= ofMs);
  await simulation.runUntil({ atMs: 480 });
  assertEquals(Math.round(leftMs - shown(1)!.election!.leftMs), 60);
  await simulation.runUntil({ atMs: 421 + leftMs });
  assertEquals([shown(1)?.role, shown(1)?.votes], ["preCandidate", 1]);
});

Deno.test("a replica shows only the last entries of its log", async () => {
  const workload = {
    ...linKvWorkload,
    generate: () => ({ f: "write", key: 1, value: 1 }),
  };
  const { simulation, shown } = start({ nodes: 1, operations: 30, workload });
  await simulation.runUntil({ atMs: 1000 });
  const { entries, lastIndex } = shown(0)!;
  assertEquals(
    [entries.length, entries.at(-1)?.index],
    [MAX_SNAPSHOT_ENTRIES, lastIndex],
  );
});
