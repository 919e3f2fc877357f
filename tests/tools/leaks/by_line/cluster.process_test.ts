/** The requests, faults and measurements of one cluster, on the fake machine. */
import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { createWorkload } from "../../../../lib/testing/maelstrom/workloads.ts";
import { Cluster } from "../../../../lib/tools/leaks/by_line/cluster.ts";
import { Meter } from "../../../../lib/tools/leaks/by_line/meter.ts";
import { Probes } from "../../../../lib/tools/leaks/by_line/probes.ts";
import {
  type Phase,
  repeated,
} from "../../../../lib/tools/leaks/by_line/rounds.ts";
import type { LeakOptions } from "../../../../lib/tools/leaks/sample.ts";
import { test } from "../../../support/permissions.ts";
import { optionsOf } from "../../../support/runner/records.ts";
import {
  fakeMachine,
  Heap,
  type Host,
} from "../../../support/leaks/fake_machine.ts";
import { IN_LIBRARY } from "../../../support/leaks/made_up.ts";

interface Setting {
  /** Called for each request of a client. */
  onRequest?(host: Host): void;
  options?: Partial<LeakOptions>;
  newHeap?(): Heap;
}

/** Starts two nodes. `seen` has the messages that they get, with their times. */
async function startCluster({ onRequest, options, newHeap }: Setting = {}) {
  const seen: string[] = [];
  const machine = fakeMachine(
    (host) => (body, src) => {
      seen.push(`${host.id} ${body.type} at ${host.nowMs()}`);
      if (body.in_reply_to !== undefined) return;
      if (src.startsWith("c")) onRequest?.(host);
      host.send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
    },
    newHeap ?? (() => new Heap()),
    () => {},
  );
  const test = optionsOf("3b --node-count 2");
  const load = createWorkload("broadcast", test);
  const all = { ...test, load, pace: {}, ...options } as LeakOptions;
  const meter = new Meter();
  const cluster = new Cluster(all, machine, meter, (verdict) => {
    throw new Error(verdict.reason);
  });
  await cluster.use(() => cluster.start());
  return {
    cluster,
    meter,
    seen,
    play: (count: number, phase: Partial<Phase>) =>
      cluster.use(() =>
        cluster.measureAfter(repeated(count, [{ loses: false, ...phase }]))
      ),
    [Symbol.asyncDispose]: () => cluster.close(),
  };
}

const callPeer = (host: Host) =>
  host.send(host.peers[0]!, { type: "ping", msg_id: 1 });

test("cluster: writes are spread over the nodes and the busy time, and reads come in batches of four", async () => {
  const seenIn = async (phase: Partial<Phase>) => {
    await using nodes = await startCluster();
    await nodes.play(1, phase);
    return nodes.seen;
  };
  const both = (text: string) => [`n0 ${text}`, `n1 ${text}`];
  assertEquals(await seenIn({ writes: 3 }), [
    "n0 broadcast at 0",
    "n1 broadcast at 500",
    "n0 broadcast at 1000",
  ]);
  assertEquals(await seenIn({ writes: 5, writesToAll: true }), [
    ...both("broadcast at 0"),
    ...both("broadcast at 500"),
    ...both("broadcast at 1000"),
  ]);
  assertEquals(
    (await seenIn({ reads: 9 })).sort(),
    [
      ...Array(4).fill(both("read at 0")).flat(),
      ...both("read at 1000"),
    ].sort(),
  );
});

test("cluster: a measurement has all counters, threads and files, and the time", async () => {
  await using nodes = await startCluster({ onRequest: callPeer });
  await nodes.play(1, { writes: 2 });
  const { live, ...counts } = (await nodes.play(1, { loses: true, reads: 4 }))!;
  assertEquals(counts, {
    ms: 2 * 3600,
    bytes: 16_000,
    threads: 2,
    files: 6,
    unanswered: 4,
    rpcs: 4,
    serviceCalls: 0,
    requests: 6,
    replies: 6,
    delivered: 4,
    writes: 2,
    answers: 2,
    released: 0,
  });
  assertEquals(Object.values(live), [
    { site: { file: "node.go", name: "main" }, objects: 2, bytes: 16_000 },
    { site: { unit: "thread" }, objects: 2, bytes: 1024 },
    { site: { unit: "open file" }, objects: 6, bytes: 3072 },
  ]);
  assertEquals(
    [nodes.cluster.sinceLossMs, nodes.meter.effort.nodeSeconds],
    [3600, 12],
  );
});

test("cluster: a phase's fault hits only as many replies as it says", async () => {
  const cases = [
    [undefined, 3, 0],
    ["lost", 1, 0],
    ["late", 1, 2],
    ["repeated", 3, 2],
  ] as const;
  for (const [replies, arrived, held] of cases) {
    await using nodes = await startCluster({ onRequest: callPeer });
    await nodes.play(1, { writes: 3, replies, maxReplies: 2 });
    const answers = nodes.seen.filter((text) => text.includes("ping_ok"));
    assertEquals(
      [answers.length, nodes.cluster.held.size, answers.at(-1)],
      [arrived, held, "n0 ping_ok at 1020"],
    );
  }
});

test("cluster: if services are silenced, calls to peers still arrive", async () => {
  for (const silencesServices of [false, true]) {
    await using nodes = await startCluster({
      options: { silencesServices },
      onRequest(host) {
        callPeer(host);
        host.send("lin-kv", { type: "write", key: 1, value: 1, msg_id: 2 });
      },
    });
    const counts = (await nodes.play(1, { loses: true, writes: 1 }))!;
    assertEquals(
      [counts.unanswered, counts.delivered, counts.serviceCalls],
      silencesServices ? [1, 2, 0] : [1, 0, 1],
    );
  }
});

test("cluster: rounds end early with too many threads", async () => {
  await using nodes = await startCluster({
    onRequest: ({ usage }) => usage.threads += 1500,
  });
  assertEquals((await nodes.play(9, { writes: 1 }))?.requests, 3);
});

test("cluster: if one node's probe is silent, the wait ends within 10 s", async () => {
  const heaps = [new Heap(), Object.assign(new Heap(), { report: () => [] })];
  await using nodes = await startCluster({ newHeap: () => heaps.pop()! });
  assertEquals(
    [await nodes.play(0, {}), nodes.cluster.sinceLossMs],
    [undefined, 9600],
  );
});

test("probes: the allocations of a line are merged, except in a dependency or a leaky library", () => {
  const probes = new Probes({ bin: "a", args: [], source: undefined });
  try {
    const line = { file: "a", line: 1 };
    const inDependency = { ...line, calls: "f", dependency: "d" };
    probes.add({ ...line, calls: "f" }, 1, 10);
    probes.add({ ...line, calls: "g" }, 2, 20);
    probes.add(inDependency, 1, 5);
    probes.add({ ...line, ...IN_LIBRARY }, 1, 7);
    for (const bytes of [0, NaN]) probes.add({ file: "b" }, 1, bytes);
    assertEquals(Object.values(probes.live), [
      { site: line, objects: 3, bytes: 30 },
      { site: inDependency, objects: 1, bytes: 5 },
      { site: { ...line, ...IN_LIBRARY }, objects: 1, bytes: 7 },
    ]);
  } finally {
    probes.close();
  }
});

test("probes: a request grows the watched file and forgets the last reports, and closing removes the file", () => {
  const probes = new Probes({ bin: "a", args: [], source: undefined });
  const { variables, takes } = probes.optionsFor("n0")!;
  const env = variables({ OWN: "1" });
  const lines = ["1\t2", "end\tGo", "failed\tno"].map((text) =>
    `gyre-probe\t${text}`
  );
  assertEquals([...lines, "log"].map(takes), [true, true, true, false]);
  const state = () => [
    Object.keys(probes.live).length,
    [...probes.reported],
    probes.failure,
    Deno.statSync(env["GYRE_PROBE"]!).size,
  ];
  assertEquals(state(), [1, [["n0", ["Go"]]], "no", 0]);
  probes.requestReports();
  assertEquals(state(), [0, [], undefined, 1]);
  probes.close();
  assertEquals([env["OWN"], existsSync(env["GYRE_PROBE"]!)], ["1", false]);
});
