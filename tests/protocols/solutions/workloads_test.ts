import { assert, assertEquals } from "@std/assert";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import {
  broadcastWorkload,
  FAULT_KINDS,
  type FaultKind,
  gCounterWorkload,
  gSetWorkload,
  pnCounterWorkload,
  Simulation,
  uniqueIdsWorkload,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { partitionDrops } from "../../../lib/testing/sim/cluster/partition_drops.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { broadcast } from "../../../lib/protocols/solutions/broadcast.ts";
import { gCounter } from "../../../lib/protocols/solutions/g_counter.ts";
import { gSet } from "../../../lib/protocols/solutions/g_set.ts";
import { pnCounter } from "../../../lib/protocols/solutions/pn_counter.ts";
import { uniqueIds } from "../../../lib/protocols/solutions/unique_ids.ts";
import { byForm } from "../../support/form.ts";

/** Faults for workloads that keep their state in memory. */
const IN_MEMORY = FAULT_KINDS.filter((kind) => kind !== "crash");
/** The same without duplication, for workloads whose requests aren't idempotent. */
const ONCE = IN_MEMORY.filter((kind) => kind !== "duplication");

/** Runs several seeds without violations; returns the mean number of successful operations. */
async function survive(
  setUp: (node: AnyNode) => void,
  workload: Workload,
  faults: readonly FaultKind[],
): Promise<number> {
  let ok = 0;
  const seeds = byForm(5, 15);
  for (let seed = 0; seed < seeds; seed++) {
    const { violations, counts } = await new Simulation({
      seed,
      nodes: 1 + seed % 5,
      setUp,
      workload,
      faults,
    }).run();
    assertEquals(violations, [], `seed ${seed}`);
    ok += counts.ok;
  }
  return ok / seeds;
}

/** Measures the messages between nodes per operation, with 100 operations per second for 20 s. */
async function messagesPerOperation(
  setUp: (node: AnyNode) => void,
  workload: Workload,
  nodes: number,
): Promise<number> {
  const { violations, metrics } = await new Simulation({
    seed: 1,
    nodes,
    operations: 2000,
    durationMs: 20_000,
    setUp,
    workload,
    network: { latency: { distribution: "constant", meanMs: 100 } },
  }).run();
  assertEquals(violations, []);
  return metrics.messagesPerOperation!.betweenNodes;
}

/** Sends a request and returns the body of the reply. */
async function ask(
  test: TestNode,
  body: { type: string; [field: string]: unknown },
) {
  test.sent();
  await test.deliver({ src: "c1", body: { ...body, msg_id: 1 } });
  return test.sent()[0]!.body;
}

Deno.test("unique-ids: ids are unique under every fault, without messages between nodes", async () => {
  assert(await survive(uniqueIds, uniqueIdsWorkload, FAULT_KINDS) > 54);
  assertEquals(await messagesPerOperation(uniqueIds, uniqueIdsWorkload, 3), 0);
});

Deno.test("unique-ids: a restarted node generates new ids", async () => {
  let draws = 0;
  const random = () => ++draws / 100;
  const ids = new Set();
  for (let life = 0; life < 3; life++) {
    const test = new TestNode(uniqueIds, { random });
    for (let i = 0; i < 3; i++) {
      ids.add((await ask(test, { type: "generate" })).id);
    }
  }
  assertEquals(ids.size, 9);
});

Deno.test("broadcast, g-set: all values reach all nodes under every fault except crashes", async () => {
  for (const aim of ["speed", "thrift"] as const) {
    const setUp = (node: AnyNode) => broadcast(node, { aim });
    assert(await survive(setUp, broadcastWorkload, IN_MEMORY) > 40);
  }
  assert(await survive(gSet, gSetWorkload, IN_MEMORY) > 40);
});

Deno.test("broadcast: needs at most 2.5 messages per operation for speed, the default, 0.8 for thrift", async () => {
  const half: Workload = {
    ...broadcastWorkload,
    generate: (random, index) =>
      random.chance(0.5) ? { f: "add", value: index } : { f: "read" },
  };
  const speed = await messagesPerOperation((node) => broadcast(node), half, 25);
  assert(speed > 1 && speed <= 2.5, `${speed}`);
  const thrift = await messagesPerOperation(
    (node) => broadcast(node, { aim: "thrift" }),
    half,
    25,
  );
  assert(thrift <= 0.8, `${thrift}`);
});

Deno.test("broadcast: with a latency of 100 ms, all nodes have all messages within 2 s after a partition", async () => {
  const nodeIds = ["n0", "n1", "n2"];
  let longestMs = 0;
  for (const aim of ["speed", "thrift"] as const) {
    for (let seed = 0; seed < 20; seed += byForm(4, 1)) {
      const until = 4000 + 51 * seed;
      const { violations, history } = await new Simulation({
        seed,
        nodes: nodeIds.length,
        operations: 1000, // 100 a second
        durationMs: 10_000,
        setUp: (node) => broadcast(node, { aim }),
        // Few messages, shortly before the partition's end, so that nothing was repeated yet.
        workload: {
          ...broadcastWorkload,
          generate: (random, index) =>
            index > 330 && random.chance(0.05)
              ? { f: "add", value: index }
              : { f: "read" },
        },
        network: { latency: { distribution: "constant", meanMs: 100 } },
        faults: [{
          kind: "partition",
          at: until - 300 - 75 * seed,
          until,
          shape: "single",
          drops: partitionDrops(
            "single",
            seed % 2 === 0 ? nodeIds : nodeIds.toReversed(),
          ),
        }],
      }).run();
      assertEquals(violations, []);
      const before = history.filter(({ f, completedAt }) =>
        f === "add" && completedAt <= until
      );
      for (const { f, invokedAt, result } of history) {
        if (f !== "read" || invokedAt <= until) continue;
        const elements = new Set(result as number[]);
        if (before.every(({ value }) => elements.has(value as number))) {
          continue;
        }
        longestMs = Math.max(longestMs, invokedAt - until);
      }
    }
  }
  assert(longestMs > 1000 && longestMs <= 2000, `${longestMs}`);
});

Deno.test("pn-counter, g-counter: all nodes return the right sum under every fault except crashes", async () => {
  assert(await survive(pnCounter, pnCounterWorkload, ONCE) > 40);
  assert(await survive(gCounter, gCounterWorkload, ONCE) > 40);
});

Deno.test("g-counter: 3 nodes need at most 0.6 messages per operation", async () => {
  const messages = await messagesPerOperation(gCounter, gCounterWorkload, 3);
  assert(messages <= 0.6, `${messages}`);
});

Deno.test("pn-counter, g-set: a restarted node gets the state back and accepts new operations", async () => {
  for (
    const [setUp, workload] of [
      [pnCounter, pnCounterWorkload],
      [gSet, gSetWorkload],
    ] as const
  ) {
    for (const node of ["n0", "n1"]) {
      const { violations, counts } = await new Simulation({
        seed: 3,
        nodes: 3,
        operations: 300,
        durationMs: 30_000,
        // No additions shortly before the crash and while the node is down.
        workload: {
          ...workload,
          generate: (random, index, nodes) =>
            index >= 80 && index < 180
              ? { f: "read" }
              : workload.generate(random, index, nodes),
        },
        faults: [{ kind: "crash", at: 12_000, until: 14_000, node }],
        setUp,
      }).run();
      assertEquals(violations, []);
      assert(counts.ok > 250);
    }
  }
});

Deno.test("counters, g-set and broadcast: invalid requests get error 12", async () => {
  const wrong: [
    (node: AnyNode) => void,
    string,
    Record<string, unknown>,
    string,
  ][] = [
    [
      gCounter,
      "add",
      { delta: -1 },
      "add: 'delta' must be an integer from 0, got -1",
    ],
    [
      gCounter,
      "add",
      {},
      "add: 'delta' must be an integer from 0, got undefined",
    ],
    [
      pnCounter,
      "add",
      { delta: "1" },
      "add: 'delta' must be an integer, got \"1\"",
    ],
    [
      pnCounter,
      "add",
      { delta: 0.5 },
      "add: 'delta' must be an integer, got 0.5",
    ],
    [
      pnCounter,
      "add",
      { delta: 1e308 },
      "add: 'delta' must be an integer, got 1e+308",
    ],
    [gSet, "add", {}, "add: 'element' is missing"],
    [broadcast, "broadcast", {}, "broadcast: 'message' is missing"],
  ];
  for (const [setUp, type, fields, text] of wrong) {
    const body = await ask(new TestNode((node) => setUp(node)), {
      type,
      ...fields,
    });
    assertEquals([body.code, body.text], [12, text]);
  }
});

Deno.test("g-set: equal elements of any JSON type are stored once", async () => {
  const test = new TestNode(gSet);
  for (const element of [1, "1", { a: 1 }, { a: 1 }, 1, null]) {
    assertEquals((await ask(test, { type: "add", element })).type, "add_ok");
  }
  const { value } = await ask(test, { type: "read" });
  assertEquals(value, [1, "1", { a: 1 }, null]);
  assertEquals(
    (await ask(new TestNode((node) => broadcast(node)), { type: "topology" }))
      .type,
    "topology_ok",
  );
});
