import { assert, assertEquals } from "@std/assert";
import type { AnyNode } from "../../../lib/core/node/node.ts";
import { raftOf } from "../../../lib/protocols/raft/inspection.ts";
import {
  type Check,
  type Fault,
  FAULT_KINDS,
  linKvWorkload,
  raftChecks,
  Simulation,
  type SimulationOptions,
  type SimulationResult,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { linKv } from "../../../lib/protocols/solutions/lin_kv.ts";
import { byForm } from "../../support/form.ts";

/** All faults except duplication, because lin-kv would apply a duplicated request twice. */
const ONCE = FAULT_KINDS.filter((kind) => kind !== "duplication");
const setUp = (node: AnyNode) => linKv(node);
/** lin-kv's workload with a single key. */
const ONE_KEY: Workload = {
  ...linKvWorkload,
  generate: (random, index) => ({
    ...linKvWorkload.generate(random, index, []),
    key: 0,
  }),
};

function simulate(
  options: Partial<SimulationOptions>,
): Promise<SimulationResult> {
  return new Simulation({
    seed: 1,
    setUp,
    workload: linKvWorkload,
    checks: raftChecks,
    crashes: "minority",
    // An idle cluster sends only heartbeats, which take long to simulate.
    quietMs: byForm(3000, 10_000),
    ...options,
  }).run();
}

/** Starts a cluster of one node; returns a function that sends a request. */
function alone() {
  const test = new TestNode(setUp, { nodeIds: ["n1"] });
  let msgId = 0;
  return async (body: { type: string; [field: string]: unknown }) => {
    test.sent();
    await test.deliver({ src: "c1", body: { ...body, msg_id: ++msgId } });
    await test.advance(200);
    return test.sent()[0]!.body;
  };
}

Deno.test("lin-kv: read, write and cas accept any JSON value as key", async () => {
  const ask = alone();
  assertEquals((await ask({ type: "read", key: 1 })).code, 20);
  const cas = { type: "cas", key: 1, from: "a", to: "b" };
  assertEquals((await ask(cas)).code, 20);
  assertEquals(
    (await ask({ ...cas, create_if_not_exists: true })).type,
    "cas_ok",
  );
  assertEquals((await ask({ type: "read", key: 1 })).value, "b");
  assertEquals((await ask(cas)).code, 22);
  assertEquals(
    (await ask({ ...cas, create_if_not_exists: true })).code,
    22,
  );
  const key = { a: [1, null], b: "x" };
  await ask({ type: "write", key, value: { x: 1, y: 2 } });
  assertEquals((await ask({ type: "read", key: "1" })).code, 20);
  assertEquals(
    (await ask({ type: "read", key: { b: "x", a: [1, null] } })).value,
    { x: 1, y: 2 },
  );
  assertEquals(
    (await ask({ type: "cas", key, from: { y: 2, x: 1 }, to: null })).type,
    "cas_ok",
  );
  assertEquals((await ask({ type: "read", key })).value, null);
});

Deno.test("lin-kv: a request without a required field gets error 12", async () => {
  const ask = alone();
  for (
    const body of [
      { type: "read" },
      { type: "write", key: 1 },
      { type: "cas", key: 1, from: 1 },
    ]
  ) assertEquals((await ask(body)).code, 12);
});

Deno.test("lin-kv: stays linearizable under every fault, including crashes of a minority", async () => {
  let ok = 0;
  for (let seed = 0; seed < 5; seed++) {
    const { violations, counts } = await simulate({
      seed,
      nodes: 1 + seed % 5,
      faults: ONCE,
      setUp: (node) => linKv(node, { compactAfter: 10 }),
    });
    assertEquals(violations, [], `seed ${seed}`);
    ok += counts.ok;
  }
  assert(ok > 75, `${ok}`);
});

Deno.test("lin-kv: no write is lost if the nodes lose their memory one after another", async () => {
  const faults = [0, 1, 2, 0, 1, 2].map((node, i): Fault => ({
    kind: "crash",
    node: `n${node}`,
    at: 2000 + 3000 * i,
    until: 2200 + 3000 * i,
  }));
  const { outcome, reasons, counts } = await simulate({
    workload: ONE_KEY,
    faults,
    durationMs: 20_000,
  });
  assertEquals([outcome, reasons], ["pass", []]);
  assert(counts.ok > 50, `${counts.ok}`);
});

Deno.test("lin-kv: with journals, no write is lost if all nodes crash at once", async () => {
  for (let seed = 0; seed < 2; seed++) {
    const faults = ["n0", "n1", "n2"].flatMap((node, i) =>
      Array.from({ length: 8 }, (_, crash): Fault => {
        const at = 2000 * (crash + 1) + 13 * seed;
        return { kind: "crash", node, at, until: at + 100 + 200 * i };
      })
    );
    const { outcome, reasons, counts } = await simulate({
      seed,
      workload: ONE_KEY,
      faults,
      durationMs: 20_000,
      setUp: (node, { journal }) =>
        linKv(node, { compactAfter: 10, journal: () => journal }),
    });
    assertEquals([outcome, reasons], ["pass", []], `seed ${seed}`);
    assert(counts.ok > 50, `${counts.ok}`);
  }
});

Deno.test("lin-kv: no request succeeds after a majority has lost its memory", async () => {
  const faults = ["n1", "n2"].map((node): Fault => ({
    kind: "crash",
    node,
    at: 5000,
    until: 5100,
  }));
  const { probe: _, ...workload } = linKvWorkload;
  const { history, findings } = await simulate({
    workload,
    faults,
    checks: () => raftChecks().map(({ name, check }) => ({ name, check })),
  });
  assert(
    history.some(({ status, invokedAt }) =>
      status === "ok" && invokedAt < 5000
    ),
  );
  assertEquals(
    history.filter(({ status, code, invokedAt }) =>
      invokedAt > 5000 && (status === "ok" || code === 20 || code === 22)
    ),
    [],
  );
  assertEquals(findings.filter(({ outcome }) => outcome === "fail"), []);
});

Deno.test("lin-kv: an isolated leader answers requests with correct definite or indefinite errors", async () => {
  const others: Record<string, string[]> = {
    n0: ["n1", "n2"],
    n1: ["n0"],
    n2: ["n0"],
  };
  const cut: Fault = {
    kind: "partition",
    shape: "single",
    drops: others,
    at: 3000,
    until: 9000,
  };
  const { outcome, reasons, history } = await simulate({
    faults: [cut],
    operations: 300,
  });
  assertEquals([outcome, reasons], ["pass", []]);
  // n0 is the leader from the start.
  const asked = history.filter(({ node, invokedAt }) =>
    node === "n0" && invokedAt > 3000 && invokedAt < 6500
  );
  assert(asked.length >= 3);
  for (const { status, invokedAt } of asked) {
    assert(status !== "ok", "n0 reaches no majority");
    // It accepts requests until it steps down.
    if (invokedAt > 4000) assertEquals(status, "fail");
  }
  const first = asked.find(({ f }) => f !== "read")!;
  assertEquals(first.status, "info"); // it is in n0's log and could have reached another one
});

Deno.test("lin-kv: nodes that reach the leader answer in a bridge partition, and all answer after it", async () => {
  const { outcome, reasons, history } = await simulate({
    nodes: 5,
    operations: byForm(300, 1000),
    faults: [
      { kind: "partition", shape: "bridge", at: 2000, until: 5000 },
      { kind: "partition", shape: "apart", at: 6000, until: 8000 },
    ],
  });
  assertEquals([outcome, reasons], ["pass", []]);
  const answered = (from: number, to: number) =>
    new Set(
      history.filter(({ status, invokedAt, completedAt }) =>
        status === "ok" && invokedAt > from && completedAt < to
      ).map(({ node }) => node),
    ).size;
  assert(answered(3000, 5000) >= 3);
  assertEquals(answered(6500, 8000), 0);
  assertEquals(answered(8500, 10_000), 5);
});

Deno.test("lin-kv: an operation takes one round trip at the leader, two at the others", async () => {
  const { outcome, history } = await simulate({
    operations: 100,
    clients: 10,
    network: { latency: { distribution: "constant", meanMs: 10 } },
  });
  assertEquals(outcome, "pass");
  for (const node of ["n0", "n1", "n2"]) { // n0 is the leader
    const took = history.filter((entry) =>
      entry.node === node && entry.invokedAt > 1000
    ).map(({ invokedAt, completedAt }) => completedAt - invokedAt)
      .sort((a, b) => a - b);
    const median = Math.round(took[Math.floor(took.length / 2)]!);
    assertEquals(median, node === "n0" ? 20 : 40, node);
  }
});

Deno.test("lin-kv: the log is compacted, so its length stays bounded", async () => {
  let longest = 0;
  const lengths: Check = {
    name: "lengths",
    check(nodes) {
      for (const node of nodes.values()) {
        const { firstIndex = 0, lastIndex = 0 } = raftOf(node)?.log ?? {};
        longest = Math.max(longest, lastIndex - firstIndex);
      }
      return undefined;
    },
  };
  const { outcome } = await simulate({
    operations: byForm(600, 2000),
    checks: [lengths],
    setUp: (node) => linKv(node, { compactAfter: 100 }),
  });
  assertEquals(outcome, "pass");
  assert(longest > 50 && longest < 300, `${longest}`);
});
