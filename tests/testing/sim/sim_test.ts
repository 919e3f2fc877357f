import { setImmediate } from "node:timers";
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { type AnyNode, callbacks, echo, type Node } from "../../../lib/mod.ts";
import {
  broadcastWorkload,
  callbacksWorkload,
  checkEcho,
  echoWorkload,
  type Fault,
  FAULT_KINDS,
  linKvWorkload,
  type LogEntry,
  Random,
  shrink,
  Simulation,
  type SimulationOptions,
  topology,
  TOPOLOGY_SHAPES,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { partitionDrops } from "../../../lib/testing/sim/cluster/partition_drops.ts";
import { SeqKv } from "../../../lib/testing/maelstrom/services.ts";
import { nextEventLoopTurn } from "../../../lib/testing/unit/macrotask.ts";
import { drawLatencyUs } from "../../../lib/testing/maelstrom/latency.ts";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { byForm } from "../../support/form.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** Runs a simulation and returns its result and trace. */
async function simulate(options: Partial<SimulationOptions>) {
  const trace: Json[] = [];
  const result = await new Simulation({
    seed: 1,
    setUp: callbacks,
    onTrace: (line) => trace.push(JSON.parse(line)),
    ...options,
  }).run();
  const of = (event: string) => trace.filter(({ e }) => e === event);
  return { ...result, trace, of };
}

Deno.test("every scenario passes, and the same seed gives the same hash", async () => {
  const names = Object.keys(SCENARIOS);
  const hashes = new Set<string>();
  for (let seed = 0; seed < names.length; seed++) {
    const run = () =>
      new Simulation({
        seed,
        nodes: 1 + seed % 5,
        operations: 30,
        durationMs: 4000,
        quietMs: byForm(3000, 10_000),
        ...SCENARIOS[names[seed]!]!,
      }).run();
    const [one, another] = [await run(), await run()];
    assertEquals(one.hash, another.hash, `seed ${seed}`);
    assertEquals(one.violations, [], `seed ${seed}`);
    hashes.add(one.hash);
  }
  assertEquals(hashes.size, names.length);
});

Deno.test("sleep, `after`, deadlines and `node.random` are deterministic under every fault", async () => {
  const hashes: string[] = [];
  for (const seed of [1, 1, 2, 3, 4, 5]) {
    const { hash, violations, counts, of } = await simulate({
      seed,
      nodes: 3,
      needs: 3,
      faults: FAULT_KINDS,
      // A refused RPC fails its request.
      workload: { ...echoWorkload, check: (history) => checkEcho(history) },
      setUp(node) {
        node.on("echo", async ({ body }) => {
          const cancel = node.after(20, () => node.send("n0", { type: "x" }));
          node.after(30, () => node.rpc("n1", { type: "hear" }, () => {}));
          await node.sleep(1 + node.random() * 40);
          cancel();
          const deadline = node.now() + 30;
          await node.rpc("n2", { type: "hear" }, { deadline });
          return { echo: body.echo };
        });
        node.on("hear", () => ({}));
      },
    });
    assertEquals(violations, [], `seed ${seed}`);
    assert(counts.ok > 20 && of("lost").length > 0);
    hashes.push(hash);
  }
  assertEquals(hashes[0], hashes[1]);
  assertEquals(new Set(hashes).size, 5);
});

Deno.test("a long promise chain takes no simulated time", async () => {
  const { of } = await simulate({
    operations: 3,
    workload: echoWorkload,
    setUp(node) {
      node.on("echo", async ({ body }) => {
        for (let i = 0; i < 1000; i++) await null;
        return { echo: body.echo };
      });
    },
  });
  assertEquals(
    of("complete").map(({ t }) => t),
    of("invoke").map(({ t }) => t),
  );
});

Deno.test("messages sent from a promise that the handler doesn't return take no simulated time", async () => {
  const { of } = await simulate({
    operations: 3,
    workload: echoWorkload,
    setUp(node) {
      node.on("echo", (request) => {
        Promise.resolve().then(async () => {
          node.send("n0", { type: "first" });
          for (let i = 0; i < 1000; i++) await null;
          node.reply(request, { echo: request.body.echo });
        });
      });
    },
  });
  assertEquals(
    of("complete").map(({ t }) => t),
    of("invoke").map(({ t }) => t),
  );
});

Deno.test("a node restarted after a crash has lost its memory and gets init again", async () => {
  const { of, violations } = await simulate({
    nodes: 2,
    durationMs: 4000,
    faults: [{ kind: "crash", at: 1000, until: 3000, node: "n0" }],
    setUp(node) {
      let ticks = 0;
      node.every(400, () => void node.send("n1", { type: "x", tick: ++ticks }));
    },
    quietMs: 0,
  });
  assertEquals(violations, []);
  const ticks = of("send").filter(({ src, body }) =>
    src === "n0" && body.type === "x"
  );
  assertEquals(ticks.map(({ body }) => body.tick), [1, 2, 1, 2]);
  assert(ticks[2].t > 3400);
  assertEquals(
    of("send").filter(({ dest, body }) => dest === "n0" && body.type === "init")
      .length,
    2,
  );
});

/** A node that sends two RPCs on init and crashes while their replies are in flight. */
const ASKS_AND_CRASHES: Partial<SimulationOptions> = {
  nodes: 2,
  seed: 3,
  network: { latency: { distribution: "constant", meanMs: 100 } },
  faults: [{ kind: "crash", at: 150, until: 160, node: "n0" }],
  setUp(node) {
    callbacks(node);
    node.on("init", () => {
      if (node.nodeId !== "n0") return;
      node.rpc("n1", { type: "echo" }, () => {});
      node.rpc("lin-kv", { type: "read", key: "x" }, () => {});
    });
  },
};

Deno.test("a restarted node receives replies to RPCs from before the crash, which settle no RPC", async () => {
  const { of, counts, violations } = await simulate(ASKS_AND_CRASHES);
  assertEquals(violations, []);
  const replies = of("recv").filter(({ m }) => {
    const { dest, body } = of("send").find((message) => message.m === m);
    return dest === "n0" && body.in_reply_to !== undefined;
  });
  assertEquals(replies.length, 4);
  assertEquals([counts.rpcs, counts.replied], [4, 2]);
});

Deno.test("reusing message ids after a restart is a violation if an old reply settles a new RPC", async () => {
  const { violations } = await simulate({
    ...ASKS_AND_CRASHES,
    nodeOptions: { firstMsgId: 0 },
  });
  assertEquals(violations[0]?.check, "fresh-ids");
  assertStringIncludes(
    violations[0]!.text,
    "to n1 is settled by the reply to an earlier RPC with the same number: use another 'firstMsgId'",
  );
});

Deno.test("message ids start at 0, at a random number if nodes restart, or at `firstMsgId`", async () => {
  const firsts = async (options: Partial<SimulationOptions>) => {
    const { of } = await simulate({ nodes: 2, ...options });
    return of("send").filter(({ body }) => body.type === "init_ok")
      .map(({ body }) => body.msg_id);
  };
  const crash: Fault = { kind: "crash", at: 100, until: 200, node: "n1" };
  const places = await firsts({ faults: [crash] });
  assertEquals(new Set(places).size, 3);
  assert(places.every((id) => id > 2 ** 32 && id < 2 ** 52), `${places}`);
  assertEquals(await firsts({ faults: [crash] }), places);
  assertEquals(await firsts({}), [0, 0]);
  const nodeOptions = { firstMsgId: 7 };
  assertEquals(await firsts({ faults: [crash], nodeOptions }), [7, 7, 7]);
});

Deno.test("the refusal fault makes RPCs fail with error 11 and lets replies through", async () => {
  const { history, violations } = await simulate({
    workload: callbacksWorkload,
    faults: [{ kind: "refusal", at: 0, until: 10_000, probability: 1 }],
  });
  assertEquals(violations, []);
  const during = history.filter(({ final, probe }) => !final && !probe);
  for (const { f, status, error } of during) {
    if (f !== "fire") assertEquals(status, "ok");
    else assertEquals(error, "11: the output is full, as planned");
  }
  assert(during.some(({ f }) => f === "fire"));
});

Deno.test("a paused node completes no operations until the pause ends", async () => {
  const { history, violations } = await simulate({
    nodes: 1,
    workload: echoWorkload,
    faults: [{ kind: "pause", at: 1000, until: 3000, node: "n0" }],
  });
  assertEquals(violations, []);
  const during = history.filter(({ completedAt }) =>
    completedAt > 1000 && completedAt < 3000
  );
  assertEquals(during.length, 0);
  assert(history.some(({ completedAt }) => completedAt === 3000));
});

Deno.test("the drift fault speeds up timers, and the wall-clock fault changes only `wallNow`", async () => {
  const walls: number[] = [];
  const { of, violations } = await simulate({
    nodes: 2,
    durationMs: 10_000,
    quietMs: 0,
    faults: [
      { kind: "drift", at: 0, until: 10_000, node: "n1", rate: 2 },
      { kind: "wall-clock", at: 5000, until: 6000, node: "n0", byMs: -1e6 },
    ],
    setUp(node: Node, process: { wallNow(): number }) {
      node.every(1000, () => {
        if (node.nodeId === "n0") walls.push(process.wallNow());
        node.send("nobody", { type: "x" });
      });
    },
  });
  assertEquals(violations, []);
  const ticks = (id: string) =>
    of("send").filter(({ src, dest }) => src === id && dest === "nobody")
      .length;
  assertEquals([ticks("n0"), ticks("n1")], [9, 19]);
  assertEquals(walls.filter((wall) => wall < 0).length, 1);
});

Deno.test("loss, duplication and corruption match their probability, and slow links their factor", async () => {
  const load = (fault: Fault | undefined, nodes = 2) =>
    simulate({
      nodes,
      quietMs: 0,
      network: { latency: { distribution: "constant", meanMs: 1 } },
      faults: fault ? [fault] : [],
      setUp: (node) => {
        node.every(10, () => void node.send("n1", { type: "x" }));
      },
    });
  const always = { at: 0, until: 10_000 };
  const plain = await load(undefined);
  assertEquals([plain.counts.duplicated, plain.counts.garbled], [0, 0]);
  for (
    const [kind, count] of [
      ["loss", "lost"],
      ["duplication", "duplicated"],
      ["corruption", "garbled"],
    ] as const
  ) {
    const { counts } = await load({ kind, ...always, probability: 0.2 });
    const usual = plain.counts[count];
    const part = (counts[count] - usual) / counts.messages;
    assert(part > 0.15 && part < 0.25, `${kind}: ${part}`);
  }
  const took = ({ trace }: { trace: Json[] }, src: string) => {
    const sent = new Map(
      trace.filter(({ e }) => e === "send").map((
        event,
      ) => [event.m, event]),
    );
    // Faults begin after all nodes have replied to init.
    return trace.filter(({ e, m }) =>
      e === "recv" && sent.get(m).src === src && sent.get(m).dest === "n1" &&
      sent.get(m).t > 100 && sent.get(m).t < 9990
    ).map(({ t, m }) => Math.round(t - sent.get(m).t));
  };
  const slow = await load({
    kind: "slow",
    ...always,
    src: "n0",
    dest: "n1",
    factor: 7,
  });
  assertEquals(new Set(took(slow, "n0")), new Set([7]));
  assertEquals(new Set(took(slow, "n1")), new Set([1]));
  const reordered = await load({
    kind: "reordering",
    ...always,
    probability: 0.5,
  });
  assert(new Set(took(reordered, "n0")).size > 10);
});

Deno.test("messages on slow links arrive by the start of the quiet period", async () => {
  const { trace } = await simulate({
    nodes: 2,
    faults: [
      { kind: "slow", at: 0, until: 9000, src: "n0", dest: "n1", factor: 1e9 },
    ],
    setUp: (node) => {
      node.every(4000, () => void node.send("n1", { type: "x" }));
    },
  });
  const slow = trace.filter(({ e, src, dest }) =>
    e === "send" && src === "n0" && dest === "n1"
  ).filter(({ t }) => t < 9000);
  assertEquals(slow.length, 2);
  const arrivals = slow.map(({ m }) =>
    trace.find((event) => event.e === "recv" && event.m === m)!.t
  );
  assertEquals(arrivals, [10_000, 10_000]);
});

Deno.test("the stray fault delivers replies that settle no RPC", async () => {
  const strays: number[] = [];
  const { violations } = await simulate({
    workload: callbacksWorkload,
    network: { latency: { distribution: "uniform", meanMs: 20 } },
    faults: [{ kind: "stray", at: 0, until: 10_000, probability: 0.5 }],
    checks: [{
      name: "strays",
      check(nodes) {
        strays.push(...[...nodes.values()].map((node) => node.stats().stray));
        return undefined;
      },
    }],
  });
  assertEquals(violations, []);
  assert(Math.max(...strays) > 0);
});

Deno.test("partitionDrops returns the blocked senders of each node for every shape", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  assertEquals(partitionDrops("halves", nodes), {
    n0: ["n2", "n3", "n4"],
    n1: ["n2", "n3", "n4"],
    n2: ["n0", "n1"],
    n3: ["n0", "n1"],
    n4: ["n0", "n1"],
  });
  assertEquals(partitionDrops("one-way", nodes), {
    n0: ["n2", "n3", "n4"],
    n1: ["n2", "n3", "n4"],
  });
  assertEquals(partitionDrops("bridge", nodes), {
    n0: ["n3", "n4"],
    n1: ["n3", "n4"],
    n3: ["n0", "n1"],
    n4: ["n0", "n1"],
  });
  assertEquals(partitionDrops("apart", ["n0", "n1", "n2"]), {
    n0: ["n1", "n2"],
    n1: ["n0", "n2"],
    n2: ["n0", "n1"],
  });
  for (const count of [3, 4, 5, 6, 7]) {
    const ids = Array.from({ length: count }, (_, i) => `n${i}`);
    const drops = partitionDrops("majorities-ring", ids);
    const heard = ids.map((id) =>
      ids.filter((other) => !drops[id]?.includes(other)).join()
    );
    const majority = Math.floor(count / 2) + 1;
    for (const hears of heard) assertEquals(hears.split(",").length, majority);
    assertEquals(new Set(heard).size, count);
  }
});

Deno.test("a partition drops messages between nodes, but not those of clients and services", async () => {
  const { of, counts } = await simulate({
    nodes: 2,
    workload: callbacksWorkload,
    faults: [{
      kind: "partition",
      shape: "halves",
      at: 0,
      until: 10_000,
      drops: partitionDrops("halves", ["n0", "n1"]),
    }],
  });
  assert(of("lost").some(({ why }) => why === "partition"));
  assertEquals(counts.ok, 108);
  assert(counts.reaped > 0);
});

Deno.test("drawn latencies have the configured mean", () => {
  const random = new Random(1, "latency");
  for (const distribution of ["constant", "uniform", "exponential"] as const) {
    let sum = 0;
    let most = 0;
    for (let i = 0; i < 20_000; i++) {
      const us = drawLatencyUs({ distribution, meanMs: 10 }, random);
      sum += us;
      most = Math.max(most, us);
    }
    assert(Math.abs(sum / 20_000 - 10_000) < 300, `${distribution}: ${sum}`);
    assertEquals(most > 20_000, distribution === "exponential");
  }
});

Deno.test("Random is determined by seed and stream, and evenly distributed", () => {
  const draw = (seed: number, stream: string) => {
    const random = new Random(seed, stream);
    return [1, 2, 3, 4].map(() => random.int(1000)).join();
  };
  assertEquals(draw(1, "a"), draw(1, "a"));
  assertEquals(
    new Set([draw(1, "a"), draw(2, "a"), draw(1, "b"), draw(2 ** 52, "a")])
      .size,
    4,
  );
  const random = new Random(5, "x");
  const counts = [0, 0, 0];
  for (let i = 0; i < 3000; i++) counts[random.int(3)]!++;
  assert(Math.min(...counts) > 850);
  assertEquals(
    [random.chance(0), random.chance(1), random.int(1)],
    [false, true, 0],
  );
  assertEquals(random.shuffle([1, 2, 3, 4]).sort(), [1, 2, 3, 4]);
});

Deno.test("stale reads violate linearizability, and shrink reduces the run to a few operations", async () => {
  const options: SimulationOptions = {
    ...SCENARIOS["lin-kv-proxy"]!,
    seed: 6,
    nodes: 4,
    faults: FAULT_KINDS.filter((kind) => kind !== "duplication"),
    services: (random) => ({ "lin-kv": new SeqKv(random) }),
    recoveryMs: 0,
  };
  const whole = await new Simulation(options).run();
  assertEquals(whole.violations[0]?.check, "linearizable");
  const { options: small, result, runs } = await shrink(options);
  assertEquals(result.violations[0]?.check, "linearizable");
  assertEquals(small.onlyFaults, []);
  assert(small.onlyOperations!.length <= 4, `${small.onlyOperations}`);
  assert(small.nodes! <= 2 && runs > 10, `${small.nodes} nodes, ${runs} runs`);
  assertEquals((await new Simulation(small).run()).hash, result.hash);
  const accepts = ({ nodes }: SimulationOptions) =>
    Promise.resolve(nodes === 4);
  assertEquals(
    (await shrink(options, { accepts, maxRuns: 8 })).options.nodes,
    4,
  );
  await assertRejects(
    () => shrink({ ...options, services: () => ({}), onlyOperations: [] }),
    Error,
    "Cannot shrink: seed 6 has no violation",
  );
});

Deno.test("shrink stops at `maxRuns` or `maxMs`, sets `cutShort` and reports its runs to `onRun`", async () => {
  const options: SimulationOptions = {
    ...SCENARIOS["pn-counter"]!,
    seed: 1,
    faults: ["duplication"], // a duplicated request is added twice
  };
  const told: number[] = [];
  const few = await shrink(options, {
    maxRuns: 5,
    onRun: ({ runs }) => told.push(runs),
  });
  assertEquals([few.runs, few.cutShort], [5, "5 runs"]);
  assertEquals(told, [2, 3, 4, 5]);
  const quick = await shrink(options, { maxMs: 0 });
  assertEquals([quick.runs, quick.cutShort], [1, "0 s"]);
  const whole = await shrink(options);
  assertEquals(whole.cutShort, undefined);
  assert(whole.runs > 5);
  for (const limits of [{ maxRuns: 0 }, { maxMs: NaN }]) {
    await assertRejects(() => shrink(options, limits), RangeError, "'max");
  }
});

Deno.test("shrink removes operations whose follow-ups break a check", async () => {
  const workload: Workload = {
    ...echoWorkload,
    followUp: ({ value, follows }) =>
      follows === undefined ? [{ f: "echo", value: `${value}, again` }] : [],
    check: (history) =>
      history.filter(({ follows }) => follows !== undefined)
        .map(({ index }) => ({
          check: "once",
          outcome: "fail",
          text: `operation ${index} was asked`,
        })),
  };
  const { options, result } = await shrink({
    seed: 1,
    setUp: echo,
    workload,
    operations: 20,
    faults: [],
    recoveryMs: 0,
  });
  assertEquals(options.onlyOperations!.length, 1);
  assertEquals(result.history.length, 2);
});

Deno.test("shrink keeps at least `needs` nodes", async () => {
  const { options } = await shrink({
    ...SCENARIOS["pn-counter"]!,
    seed: 1,
    nodes: 3,
    needs: 2,
    faults: ["duplication"],
  });
  assertEquals(options.nodes, 2);
});

Deno.test("a simulation without a workload and checks is undecided", async () => {
  const { outcome, reasons } = await simulate({});
  assertEquals(outcome, "undecided");
  assertStringIncludes(
    reasons.join(),
    "nothing was checked except the invariants",
  );
  const checks = [{ name: "mine", check: () => undefined }];
  assertEquals((await simulate({ checks })).outcome, "pass");
});

Deno.test("the reasons name a handler that returned nothing and sent no reply", async () => {
  const reasonsOf = async (setUp: SimulationOptions["setUp"]) =>
    (await simulate({ workload: echoWorkload, setUp, operations: 3 }))
      .reasons.join("\n");
  const silence = 'no reply: the handler of "echo" returned nothing';
  const forgot = await reasonsOf((node) => node.on("echo", () => {}));
  assertStringIncludes(forgot, silence);
  const forgotLater = await reasonsOf((node) =>
    node.on("echo", async () => {
      await node.sleep(1);
    })
  );
  assertStringIncludes(forgotLater, silence);
  const lost = await simulate({
    workload: echoWorkload,
    operations: 3,
    faults: [{ kind: "loss", at: 0, until: 10_000, probability: 1 }],
    setUp(node) {
      node.on("echo", (request) => node.reply(request, { echo: 1 }));
    },
  });
  assertEquals(lost.history[0]?.error, "no reply");
  const setUpSilent = await simulate({
    workload: broadcastWorkload,
    setUp: (node) => node.on("topology", () => {}),
  });
  assertStringIncludes(
    setUpSilent.reasons.join("\n"),
    'n0 has not replied to "topology": the handler of "topology" returned nothing',
  );
});

Deno.test("a handler that never ends is the first violation, also after shrink", async () => {
  const options: SimulationOptions = {
    seed: 1,
    workload: echoWorkload,
    setUp: (node) => node.on("echo", () => new Promise<void>(() => {})),
  };
  const { violations } = await new Simulation(options).run();
  assertEquals(violations[0]?.check, "unfinished");
  assert(violations.some(({ check }) => check === "progress"));
  const { result } = await shrink(options);
  assertEquals(result.violations[0]?.check, "unfinished");
});

Deno.test("`onLog` gets each log line with its node and time, and the nodes' own `log` gets it, too", async () => {
  const entries: string[] = [];
  const own: string[] = [];
  await simulate({
    nodes: 1,
    workload: echoWorkload,
    operations: 1,
    nodeOptions: { log: (_, text) => own.push(text) },
    onLog: ({ node, level, text, atMs }) =>
      entries.push(`${node} ${level} ${atMs >= 0} ${text}`),
    setUp(node) {
      node.on("echo", () => {
        throw new Error("oops");
      });
    },
  });
  assertEquals(entries[0], "n0 info true initialized as n0 of n0");
  assertEquals(
    entries[1],
    'n0 error true the handler of "echo" failed: Error: oops',
  );
  assertEquals(own.length, entries.length);
});

Deno.test("stopped timers, cancelled and refused RPCs, and node.close are no violations", async () => {
  const ends: string[] = [];
  const { violations, counts, of } = await simulate({
    nodes: 1,
    durationMs: 5000,
    nodeOptions: { maxPending: 2 },
    setUp(node) {
      const failed = ({ message }: Error) => void ends.push(message);
      node.on("init", () => {
        const controller = new AbortController();
        const { signal } = controller;
        node.rpc("nobody", { type: "x" }, { signal }).catch(failed);
        node.rpc("nobody", { type: "x" }, { timeoutMs: 9000 }).catch(failed);
        node.rpc("nobody", { type: "x" }).catch(failed);
        let ticks = 0;
        const stop = node.every(100, async () => {
          await null;
          if (++ticks === 3) {
            stop();
            stop();
            controller.abort();
          }
        });
        node.every(1000, () => void node.close());
      });
    },
  });
  assertEquals(violations, []);
  assertEquals(ends, [
    "2 RPCs are pending: the limit 'maxPending' is reached",
    "RPC cancelled: aborted",
    "RPC cancelled: the node is shutting down",
  ]);
  assertEquals([counts.rpcs, counts.cancelled], [2, 2]);
  assert(Math.abs(of("end")[0].t - of("rpc")[0].t - 300) < 1);
});

Deno.test("a simulation ends only after clients have completed all operations", async () => {
  const { violations, history } = await simulate({
    operations: 500,
    clients: 1,
    durationMs: 1000,
    quietMs: 1000,
    workload: echoWorkload,
    recoveryMs: 0,
    network: { clientLatency: { distribution: "constant", meanMs: 10 } },
  });
  assertEquals(violations, []);
  assertEquals(history.length, 500);
  assert(history.every(({ status }) => status === "ok"));
});

Deno.test("`burst` groups operations", async () => {
  const { of } = await simulate({
    operations: 100,
    burst: 25,
    clients: 100,
    recoveryMs: 0,
    workload: echoWorkload,
  });
  const times = of("invoke").map(({ t }) => Math.floor(t / 500) * 500);
  assertEquals([...new Set(times)], [0, 2500, 5000, 7500]);
});

Deno.test("5,000 operations are spread evenly over the run", async () => {
  for (const burst of [1, 700]) {
    const { of } = await simulate({
      operations: 5000,
      burst,
      recoveryMs: 0,
      clients: 5000,
      clientTimeoutMs: 1, // for requests sent before the nodes are ready
      workload: echoWorkload,
    });
    const invoked = of("invoke").map(({ t, op }) => ({
      t: t as number,
      base: 2 * (Number(op) - Number(op) % burst),
    }));
    assertEquals(invoked.length, 5000);
    assertEquals(
      // Clients start after all nodes have replied to init.
      invoked.filter(({ t, base }) => t < base || t >= Math.max(base, 100) + 3),
      [],
    );
  }
});

Deno.test("a simulation ends only after RPCs that outlast the quiet period have expired", async () => {
  const { violations, counts, simulatedMs } = await simulate({
    nodes: 1,
    setUp(node) {
      node.on("init", () => {
        node.rpc("nobody", { type: "x" }, () => {}, { timeoutMs: 60_000 });
      });
    },
  });
  assertEquals([violations, counts.reaped], [[], 1]);
  assert(simulatedMs > 60_000);
});

Deno.test("background work may have an RPC pending until the end", async () => {
  const { violations } = await simulate({
    nodes: 1,
    setUp(node) {
      const again = () => {
        node.rpc("nobody", { type: "x" }, again);
      };
      node.on("init", again);
    },
  });
  assertEquals(violations, []);
});

Deno.test("Simulation rejects numbers out of range and a second run", async () => {
  for (
    const [options, text] of [
      [{ seed: -1 }, "'seed' must be a whole number from 0"],
      [
        { nodes: 0 },
        "'nodes' must be a whole number from 1 to 10000, got 0",
      ],
      [{ nodes: 1e9 }, "'nodes' must be a whole number from 1 to 10000"],
      [{ operations: 1.5 }, "'operations' must be"],
      [{ durationMs: -1 }, "'durationMs' must be from 0"],
      [{ quietMs: NaN }, "'quietMs' must be from 0"],
    ] as const
  ) {
    assertThrows(
      () =>
        new Simulation(Object.assign({ seed: 1, setUp: callbacks }, options)),
      RangeError,
      text,
    );
  }
  const simulation = new Simulation({ seed: 1, setUp: callbacks });
  await simulation.run();
  await assertRejects(() => simulation.run(), Error, "twice");
});

Deno.test("Simulation rejects unknown options, wrong types and indexes that don't exist", () => {
  const cases: [object, string][] = [
    [
      { fault: ["loss"] },
      "a simulation has no option 'fault': there are seed",
    ],
    [{ setUp: undefined }, "'setUp' must be a function"],
    [{ faults: ["los"] }, "'faults' must be one of loss, duplication"],
    [{ faults: ["los"] }, 'got "los"'],
    [{ faults: "loss" }, "'faults' must be a list"],
    [{ faults: ["loss", { kind: "loss" }] }, "either kinds or faults"],
    [{ faults: [{ kind: "los" }] }, "'faults[0].kind' must be one of loss"],
    [
      { faults: [{ kind: "crash", at: 0, until: 5 }] },
      "'faults[0]', a fault of kind 'crash', must have a 'node'",
    ],
    [
      { faults: [{ kind: "pause", at: 9, until: 5, node: "n0" }] },
      "'until' not before it, in ms, got 9 and 5",
    ],
    [
      { faults: [{ kind: "pause", at: 0, until: 5, node: "n0", rate: 2 }] },
      "'faults[0]', a fault of kind 'pause', has no option 'rate'",
    ],
    [
      { faults: [{ kind: "partition", at: 0, until: 5, shape: "x" }] },
      "'faults[0].shape' must be one of halves",
    ],
    [
      { nodeOptions: { rpcTimeout: 5 } },
      "'nodeOptions' has no option 'rpcTi",
    ],
    [{ nodeOptions: { clock: {} } }, "'nodeOptions' can't contain 'clock'"],
    [{ network: { latencies: {} } }, "'network' has no option 'latencies'"],
    [
      { network: { latency: { distribution: "x", meanMs: 1 } } },
      "'latency.distribution' must be one of constant",
    ],
    [
      {
        network: { clientLatency: { distribution: "constant", meanMs: -1 } },
      },
      "'clientLatency.meanMs' must be from 0, got -1",
    ],
    [{ bytes: { lines: 5 } }, "'bytes.lines' must be a function"],
    [{ workload: { check() {} } }, "'workload.generate' must be a function"],
    [{ checks: [{ name: "x" }] }, "'checks[0].check' must be a function"],
    [{ services: {} }, "'services' must be a function"],
    [
      { services: () => ({ x: 7 }) },
      `'services["x"]' must be an object, got 7`,
    ],
    [{ faults: null }, "'faults' must be a list, got null"],
    [
      { faults: [null] },
      "'faults[0]' must be an object, got null",
    ],
    [{ checks: 5 }, "'checks' must be a list, got 5"],
    [{ checks: [null] }, "'checks[0]' must be an object"],
    [{ network: 5 }, "'network' must be an object, got 5"],
    [{ network: { latency: 5 } }, "'latency' must be an object"],
    [{ nodeOptions: 7 }, "'nodeOptions' must be an object"],
    [{ bytes: true }, "'bytes' must be an object, got true"],
    [{ durationMs: "5" }, "'durationMs' must be from 0 to 1e12 ms"],
    [{ onlyFaults: 5 }, "'onlyFaults' must be a list, got 5"],
    [
      { workload: "lin-kv" },
      `'workload' must be an object, such as the export linKvWorkload of @gyre/node/sim, got "lin-kv"`,
    ],
    [
      { workload: "x" },
      "'workload' must be an object, such as the export broadcastWorkload, callbacksWorkload, ",
    ],
    [
      { topology: "ring" },
      "'topology' must be one of grid, line, total, tree4",
    ],
    [{ topology: null }, "'topology' must be one of grid, line, total, tree4"],
    [{ nodes: 3, needs: 9 }, "'needs' must be at most 'nodes', 3"],
    [{ maxEvents: 0 }, "'maxEvents' must be a whole number from 1"],
    [
      { faults: ["loss"], onlyFaults: [9999] },
      "'onlyFaults' has 9999, but there are faults 0 to",
    ],
    [{ onlyFaults: [0] }, "'onlyFaults' has 0, but there are no faults"],
    [
      { operations: 5, onlyOperations: [1, 5] },
      "'onlyOperations' has 5, but there are operations 0 to 4",
    ],
  ];
  for (const [options, text] of cases) {
    assertThrows(
      () =>
        new Simulation(Object.assign({ seed: 1, setUp: callbacks }, options)),
      Error,
      text,
    );
  }
  for (const options of [[], [null], [5]] as Json[][]) {
    assertThrows(
      () => new (Simulation as Json)(...options),
      TypeError,
      "a simulation needs options, such as { seed: 1, setUp, workload: echoWorkload }, got ",
    );
  }
});

Deno.test("a simulation that exceeds `maxEvents` is a violation", async () => {
  const { violations } = await simulate({
    workload: linKvWorkload,
    maxEvents: 50,
  });
  assertEquals(violations[0]?.check, "limit");
});

Deno.test("handlers that use the `random` of setUp are deterministic", async () => {
  const run = (seed: number) =>
    simulate({
      seed,
      workload: echoWorkload,
      setUp: (node, { random }) =>
        node.on("echo", ({ body }) => ({ echo: body.echo, r: random.int(99) })),
    });
  assertEquals((await run(1)).hash, (await run(1)).hash);
  assert((await run(1)).hash !== (await run(2)).hash);
});

Deno.test(
  "a handler that awaits a real timer is a violation that names its request",
  {
    sanitizeOps: false, // the real timer may fire after the test
  },
  async () => {
    for (
      const [name, wait] of [
        ["timer", () => new Promise((resolve) => setTimeout(resolve, 1))],
        ["immediate", () => new Promise((resolve) => setImmediate(resolve))],
        ["nothing", () => new Promise(() => {})],
      ] as const
    ) {
      const { violations, history } = await simulate({
        nodes: 1,
        operations: 10,
        workload: echoWorkload,
        setUp(node) {
          node.on("echo", async ({ body }) => {
            if (body.echo === "please echo 7") await wait();
            return { echo: body.echo };
          });
        },
      });
      const [violation] = violations.filter(({ check }) =>
        check === "unfinished"
      );
      const { index, invokedAt } = history.find(({ status }) =>
        status === "info"
      )!;
      assertEquals(index, 7, name);
      assertStringIncludes(
        violation!.text,
        `the handler of "echo" for message 8 of c1 at ${invokedAt} ms has not ended`,
      );
    }
  },
);

Deno.test("the metrics contain messages per operation, latencies and the time until all nodes know", async () => {
  const { metrics, outcome } = await simulate({
    nodes: 4,
    operations: 50,
    network: { latency: { distribution: "constant", meanMs: 10 } },
    workload: {
      ...broadcastWorkload,
      generate: (_, index) =>
        index % 2 ? { f: "read" } : { f: "add", value: index },
    },
    setUp(node) {
      const messages = new Set<unknown>();
      node.on("topology", () => ({}));
      node.on("broadcast", async ({ body: { message } }) => {
        messages.add(message);
        for (const peer of node.nodeIds) {
          if (peer === node.nodeId) continue;
          await node.rpc(peer, { type: "know", message });
        }
        await node.rpc("lin-tso", { type: "ts" });
        return {};
      });
      node.on("know", ({ body }) => {
        messages.add(body.message);
        return {};
      });
      node.on("read", () => ({ messages: [...messages] }));
    },
  });
  assertEquals(outcome, "pass");
  const { "until all know": known, ...latencies } = metrics.latencies;
  assertEquals(
    { ...metrics, latencies },
    {
      operations: 50,
      // An add takes three RPCs to nodes and one to a service; a read none.
      messagesPerOperation: { all: 6, betweenNodes: 3, withServices: 1 },
      latencies: {
        add: { count: 25, medianMs: 80, p99Ms: 80, maxMs: 80 },
        read: { count: 25, medianMs: 0, p99Ms: 0, maxMs: 0 },
      },
    },
  );
  assertEquals(known!.count, 25);
  assert(known!.maxMs < 80);
});

Deno.test("all nodes get init, then topology, before clients and faults start", async () => {
  const { of, outcome } = await simulate({
    nodes: 5,
    ...SCENARIOS.broadcast!,
    faults: [{ kind: "loss", at: 0, until: 10_000, probability: 0.9 }],
    topology: "line",
  });
  assertEquals(outcome, "pass");
  const isSetUp = (id: string) => id.startsWith("c0");
  const sent = of("send").filter(({ src, dest }) =>
    isSetUp(src) || isSetUp(dest)
  );
  assertEquals(
    sent.map(({ body }) => body.type.replace("_ok", "")),
    [...Array(10).fill("init"), ...Array(10).fill("topology")],
  );
  const requests = sent.filter(({ src }) => isSetUp(src));
  assertEquals(new Set(requests.map(({ src }) => src)).size, 10);
  for (const { body } of requests) assertEquals(body.msg_id, 1);
  assertEquals(sent[0].body.node_ids, ["n0", "n1", "n2", "n3", "n4"]);
  assertEquals(sent.at(-6)!.body.topology.n1, ["n0", "n2"]);
  const ready = of("recv").find(({ m }) => m === sent.at(-1)!.m).t;
  for (const one of [...of("invoke"), ...of("fault")]) assert(one.t >= ready);
});

Deno.test("a restarted node gets init from a new client, but no topology", async () => {
  const { of, outcome } = await simulate({
    nodes: 2,
    ...SCENARIOS.broadcast!,
    faults: [{ kind: "crash", at: 2000, until: 2500, node: "n1" }],
  });
  assertEquals(outcome, "pass");
  const requests = of("send").filter(({ src, dest }) =>
    src.startsWith("c0") && dest === "n1"
  );
  assertEquals(
    requests.map(({ body }) => body.type),
    ["init", "topology", "init"],
  );
  assertEquals(new Set(requests.map(({ src }) => src)).size, 3);
});

Deno.test("a restarted node gets no client requests before its init has completed", async () => {
  const { of, violations } = await simulate({
    nodes: 2,
    operations: 2000,
    workload: echoWorkload,
    clientTimeoutMs: 50,
    faults: [{ kind: "crash", at: 2000, until: 2500, node: "n1" }],
    setUp(node) {
      node.on("init", async () => {
        await node.rpc("lin-tso", { type: "ts" });
      });
      node.on("echo", ({ body }) => ({ echo: body.echo }));
    },
  });
  assertEquals(violations, []);
  assert(of("lost").some(({ why }) => why === "starting"));
  assertEquals(
    of("send").filter(({ body }) => body.type === "error"),
    [],
  );
});

Deno.test("topology returns the same peers as Maelstrom", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4", "n5", "n6"];
  assertEquals(topology("grid", nodes), { // three per row
    n0: ["n3", "n1"],
    n1: ["n4", "n2", "n0"],
    n2: ["n5", "n1"],
    n3: ["n6", "n0", "n4"],
    n4: ["n1", "n5", "n3"],
    n5: ["n2", "n4"],
    n6: ["n3"],
  });
  assertEquals(topology("tree4", nodes), {
    n0: ["n1", "n2", "n3", "n4"],
    n1: ["n0", "n5", "n6"],
    n2: ["n0"],
    n3: ["n0"],
    n4: ["n0"],
    n5: ["n1"],
    n6: ["n1"],
  });
  assertEquals(topology("tree3", nodes).n1, ["n0", "n4", "n5", "n6"]);
  const binary = topology("tree", nodes);
  assertEquals(binary.n1, ["n0", "n3", "n4"]);
  assertEquals(topology("tree2", nodes), binary);
  for (const shape of TOPOLOGY_SHAPES) {
    assertEquals(topology(shape, ["n0"]), shape === "line" ? {} : { n0: [] });
  }
  assertEquals(topology("total", nodes).n1!.length, 6);
  for (const shape of TOPOLOGY_SHAPES) { // peers are symmetric
    const all = topology(shape, nodes);
    for (const node of nodes) {
      for (const other of all[node]!) assert(all[other]!.includes(node), shape);
    }
  }
});

Deno.test("a partition fault without `drops` gets those of its shape", async () => {
  const { faults, of } = await simulate({
    workload: callbacksWorkload,
    faults: [{ kind: "partition", at: 0, until: 10_000, shape: "single" }],
  });
  const drops = partitionDrops("single", ["n0", "n1", "n2"]);
  assertEquals(faults.map((fault) => "drops" in fault && fault.drops), [drops]);
  assert(of("lost").some(({ why }) => why === "partition"));
});

Deno.test("`services` adds to Maelstrom's services, and null removes one", async () => {
  const replies: string[] = [];
  const { violations } = await simulate({
    nodes: 1,
    services: () => ({
      mine: { handle: () => ({ type: "hello" }) },
      "lin-tso": null,
    }),
    setUp(node) {
      node.on("init", () => {
        for (const id of ["mine", "lin-kv", "lin-tso"]) {
          node.rpc(id, { type: "read", key: 1 }, (error, reply) => {
            replies.push(`${id} ${error?.code ?? reply!.type}`);
          });
        }
      });
    },
  });
  assertEquals(violations, []);
  assertEquals(replies.sort(), ["lin-kv 20", "lin-tso 0", "mine hello"]);
});

Deno.test("during recovery, a minority stays down and the running majority gets requests", async () => {
  const { faults, history, of } = await simulate({
    nodes: 5,
    seed: 2,
    workload: echoWorkload,
    faults: ["crash"],
  });
  const later = faults.filter(({ at }) => at === 10_000);
  assertEquals(later.map(({ kind, until }) => `${kind} ${until}`), [
    "crash 20000",
    "crash 20000",
  ]);
  const down = later.map((fault) => "node" in fault && fault.node);
  const probed = new Set(
    history.filter(({ probe }) => probe).map(({ node }) => node),
  );
  assertEquals([...down, ...probed].sort(), ["n0", "n1", "n2", "n3", "n4"]);
  assertEquals(of("start").length > 5, true);
});

Deno.test("an operation records the node's incarnation unless it spans a restart", async () => {
  const { history } = await simulate({
    nodes: 1,
    operations: 50,
    workload: echoWorkload,
    clients: 50,
    network: { clientLatency: { distribution: "constant", meanMs: 500 } },
    faults: [{ kind: "crash", at: 5000, until: 5010, node: "n0" }],
    setUp: callbacks,
  });
  const across = history.filter(({ invokedAt, completedAt }) =>
    invokedAt < 5000 && completedAt > 5010
  );
  assert(across.some(({ status }) => status === "ok"));
  for (const entry of history) {
    const { invokedAt } = entry;
    assertEquals(
      entry.incarnation,
      across.includes(entry) ? undefined : invokedAt < 5000 ? 1 : 2,
    );
  }
});

/** Adds an echo handler that leaves a rejected promise unhandled if the text ends with a 3. */
function forgetful(node: AnyNode): void {
  node.on("echo", ({ body: { echo } }) => {
    if (String(echo).endsWith("3")) void forgotten();
    return { echo };
  });
  async function forgotten() {
    await null;
    throw new Error("forgotten");
  }
}

/** Records the unhandled rejections that reach the process until it is disposed of. */
function processHears(): { heard: unknown[]; [Symbol.dispose](): void } {
  const heard: unknown[] = [];
  const listener = (event: PromiseRejectionEvent) => {
    event.preventDefault();
    heard.push(event.reason);
  };
  addEventListener("unhandledrejection", listener);
  return {
    heard,
    [Symbol.dispose]: () => removeEventListener("unhandledrejection", listener),
  };
}

Deno.test("an unhandled rejection is a violation with its node and event, in its own simulation only", async () => {
  const log: LogEntry[] = [];
  const run = (
    seed: number,
    setUp: SimulationOptions["setUp"],
    bytes = false,
  ) =>
    new Simulation({
      seed,
      setUp,
      workload: echoWorkload,
      onLog: (entry) => log.push(entry),
      ...bytes ? { bytes: {} } : {},
    }).run();
  const echoes = (node: AnyNode) =>
    node.on("echo", ({ body: { echo } }) => ({ echo }));
  const [one, good, again, other, bytes] = await Promise.all([
    run(1, forgetful),
    run(1, echoes),
    run(1, forgetful),
    run(2, forgetful),
    run(1, forgetful, true),
  ]);
  assertEquals(good.outcome, "pass");
  assertEquals([one.hash, one.violations], [again.hash, again.violations]);
  assertEquals(bytes.violations[0]?.check, "unhandled");
  const trace: { e: string; t: number; node?: string; f?: string }[] = [];
  await new Simulation({
    seed: 1,
    setUp: forgetful,
    workload: echoWorkload,
    onTrace: (line) => trace.push(JSON.parse(line)),
  }).run();
  const [violation] = one.violations;
  assertEquals(violation?.check, "unhandled");
  assertStringIncludes(violation!.text, "Error: forgotten");
  // The violation follows the reply to the request that caused it.
  const { t, ...reply } = trace[violation!.event - 1]!;
  assertEquals([t, (reply as Json).src], [violation!.atMs, violation!.node]);
  assert((reply as Json).body.echo.endsWith("3"), JSON.stringify(reply));
  assert(one.violations[0]?.atMs !== other.violations[0]?.atMs);
  const at = log.findIndex(({ level }) => level === "error");
  const [error, stack] = log.slice(at);
  assertEquals([error!.level, error!.node], ["error", violation!.node]);
  assert(/\n +at .*forgotten.*sim_test/.test(stack!.text), stack!.text);
});

Deno.test("an unhandled rejection in `setUp` is a violation, but not one caused by the node's end", async () => {
  const run = (setUp: SimulationOptions["setUp"], bytes = false) =>
    new Simulation({
      seed: 1,
      setUp: (node, process) => {
        node.on("echo", ({ body: { echo } }) => ({ echo }));
        setUp(node, process);
      },
      workload: echoWorkload,
      ...bytes ? { bytes: {} } : {},
    }).run();
  const { violations } = await run(() => void Promise.reject("forgotten"));
  const [{ check, event } = {}] = violations;
  assertEquals([check, event], ["unhandled", 2]); // after "start" and the sent init
  for (const bytes of [false, true]) {
    assertEquals(
      (await run((node) => void node.sleep(1e6), bytes)).reasons,
      [],
    );
  }
});

Deno.test("unhandled rejections outside of simulations still reach the process", async () => {
  using process = processHears();
  void Promise.reject("before");
  const run = new Simulation({
    seed: 1,
    setUp: forgetful,
    workload: echoWorkload,
  }).run();
  assertEquals((await run).violations.length, 1);
  void Promise.reject("after");
  await nextEventLoopTurn();
  const texts = process.heard.filter((reason) => typeof reason === "string");
  assertEquals(texts, ["before", "after"]);
});
