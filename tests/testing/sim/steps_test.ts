/** Single steps, snapshots, interventions and playback of a simulation. */
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { TextLineStream } from "@std/streams/text-line-stream";
import fc from "../../support/fast_check.ts";
import { type AnyNode, callbacks, echo } from "../../../lib/mod.ts";
import {
  callbacksWorkload,
  echoWorkload,
  FAULT_KINDS,
  gCounterWorkload,
  type Intervention,
  type InterventionAction,
  linKvWorkload,
  type SimulatedProcess,
  Simulation,
  type SimulationOptions,
} from "../../../lib/testing/sim/mod.ts";
import { Playback } from "../../../playground/worker/playback.ts";
import { SCENARIOS } from "../../../lib/testing/sim/scenarios/scenarios.ts";
import { byForm, everyNth } from "../../support/form.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** A node that only this test uses, so that its hashes change only with the simulator. */
function proxy(node: AnyNode, { random }: SimulatedProcess): void {
  for (const type of ["read", "write", "cas"]) {
    node.on(type, async ({ body: { msg_id: _, ...request } }) => {
      const { value } = await node.rpc("lin-kv", request);
      return { value };
    });
  }
  node.on("hear", () => ({}));
  node.every(300, () => {
    const other = random.pick(node.nodeIds);
    if (other) node.rpc(other, { type: "hear" }).catch(() => {});
  });
}

const bytes = { lines: () => new TextLineStream(), maxLineBytes: 70_000 };
const UNDER_ALL: SimulationOptions = {
  seed: 1,
  nodes: 4,
  setUp: proxy,
  workload: linKvWorkload,
  faults: FAULT_KINDS,
};
const CALM: SimulationOptions = {
  seed: 1,
  setUp: callbacks,
  workload: callbacksWorkload,
};

/** Expected hashes. If they change, existing seeds no longer reproduce the same runs. */
const PINNED = [
  "2fae663ae6988fdf",
  "3b3ff648b9e692d8",
  "4bbdb52c9733bafd",
  "7e4691731c050621",
];

/** Returns the interventions of a simulation, as its option `interventions`. */
function plan({ interventions }: Simulation): Intervention[] {
  return interventions.map(({ intervention }) => intervention);
}

/** Creates a simulation that records its trace. */
function watched(options: Partial<SimulationOptions> = {}) {
  const trace: Json[] = [];
  const simulation = new Simulation({
    ...CALM,
    ...options,
    onTrace: (line) => trace.push(JSON.parse(line)),
  });
  const of = (event: string) => trace.filter(({ e }) => e === event);
  return { simulation, trace, of };
}

/** Runs until a message for which `wanted` holds is in flight; returns its number. */
async function untilSent(
  simulation: Simulation,
  wanted: (message: Json) => boolean,
): Promise<number> {
  const find = () => simulation.snapshot().messages.find(wanted);
  await simulation.runUntil({ when: () => find() !== undefined });
  return find()!.message;
}

const isRpc = ({ body, src, dest }: Json) =>
  body.in_reply_to === undefined && /^n\d/.test(src) && /^n\d/.test(dest);

Deno.test("the hashes of known seeds are unchanged", async () => {
  const hashOf = async (options: Partial<SimulationOptions>) =>
    (await new Simulation({ ...UNDER_ALL, ...options }).run()).hash;
  assertEquals(
    await Promise.all([
      hashOf({}),
      hashOf({ seed: 2, faults: [] }),
      hashOf({ seed: 3, faults: ["crash", "partition", "loss"] }),
      hashOf({
        seed: 4,
        bytes,
      }),
    ]),
    PINNED,
  );
});

/** Simulates single steps until a time, and slices of time from there on. */
async function interrupted(options: SimulationOptions) {
  const simulation = new Simulation(options);
  const untilMs = (options.durationMs ?? 10_000) / 2;
  let steps = 0;
  while (simulation.nowMs < untilMs && await simulation.step()) {
    steps++;
    if (steps % 200 === 0) simulation.snapshot();
  }
  assertEquals(simulation.steps, steps);
  let atMs = Math.ceil(simulation.nowMs);
  for (; simulation.result === undefined; atMs += 777.5) {
    await simulation.runUntil({ atMs });
    if (simulation.result === undefined) assertEquals(simulation.nowMs, atMs);
  }
  return simulation.result;
}

Deno.test("every scenario passes, and gives the same result with step and runUntil as with run", async () => {
  for (
    const [seed, scenario] of everyNth(5, [
      ...Object.values(SCENARIOS).entries(),
    ])
  ) {
    const options = {
      seed,
      nodes: 3,
      operations: 40,
      durationMs: 4000,
      bytes,
      ...scenario,
    };
    const result = await new Simulation(options).run();
    assertEquals(result.violations, []);
    assertEquals(await interrupted(options), result);
  }
});

Deno.test("step and runUntil give the same result as run under every fault", async () => {
  for (const options of [UNDER_ALL, { ...UNDER_ALL, bytes }]) {
    const result = await new Simulation(options).run();
    assertEquals(await interrupted(options), result);
  }
});

Deno.test("runUntil stops when its condition holds, and run continues to the end", async () => {
  const simulation = new Simulation(CALM);
  await simulation.runUntil({ when: () => simulation.history.length === 10 });
  assertEquals(simulation.history.length, 10);
  const { steps } = simulation;
  await simulation.runUntil({ when: () => simulation.history.length === 10 });
  await simulation.runUntil({ step: 3 });
  await simulation.runUntil({ atMs: 1 });
  assertEquals(simulation.steps, steps);
  assertEquals(await simulation.run(), await new Simulation(CALM).run());
  assertEquals(await simulation.step(), false);
  await assertRejects(() => simulation.run(), Error, "twice");
  await assertRejects(
    () => simulation.runUntil({ atMs: NaN }),
    RangeError,
    "'atMs' must be a number",
  );
});

Deno.test("the condition of runUntil sees each step at its own time, also after a stop between two steps", async () => {
  const timesOf = async (stopEveryMs: number) => {
    const { simulation } = watched({ operations: 20 });
    const times: number[] = [];
    const when = () => {
      times[simulation.steps] ??= simulation.nowMs;
      return false;
    };
    for (let atMs = stopEveryMs; atMs <= 2000; atMs += stopEveryMs) {
      await simulation.runUntil({ atMs, when });
    }
    return times;
  };
  const times = await timesOf(2000);
  assert(times.length > 20);
  assertEquals(await timesOf(1), times);
});

Deno.test("step and intervene reject while a step runs, and snapshot throws after run", async () => {
  const simulation = new Simulation(CALM);
  const step = simulation.step();
  await assertRejects(() => simulation.step(), Error, "is running");
  await assertRejects(
    () => simulation.intervene({ kind: "crash", node: "n0" }),
    Error,
    "while the simulation runs",
  );
  await step;
  const batch = new Simulation(CALM);
  const result = batch.run();
  assertThrows(() => batch.snapshot(), Error, "start it with 'step'");
  await result;
});

Deno.test("a snapshot contains the pending RPCs, messages in flight and next event", async () => {
  const nodes: AnyNode[] = [];
  const { simulation, trace, of } = watched({
    ...UNDER_ALL,
    setUp(node, process) {
      nodes.push(node);
      proxy(node, process);
      process.show(() => ({ role: "follower", asked: node.pendingCount }));
    },
  });
  let [seen, sent, counted] = [0, 0, 0];
  const kinds = new Set<string>();
  const ended = new Map<string, string>();
  for (let more = true; more;) {
    const before = simulation.snapshot();
    if (simulation.steps % 100 === 0) {
      assertEquals(structuredClone(before), before);
    }
    assertEquals(before.events, trace.length);
    sent += trace.slice(counted).filter(({ e }) => e === "send").length;
    counted = trace.length;
    assertEquals(before.counts.messages, sent);
    more = await simulation.step();
    for (const node of before.nodes) {
      assertEquals(node.pending.length, node.stats?.pending ?? 0);
      if (node.state !== "down") {
        assertEquals(node.shown, {
          role: "follower",
          asked: node.pending.length,
        });
      }
      for (const { left, deadlineMs, registeredAtMs } of node.pending) {
        const rest = (deadlineMs - node.clockMs) /
          (deadlineMs - registeredAtMs);
        assertEquals(left, Math.max(0, Math.min(1, rest)));
        assert(left >= 0 && left <= 1);
        seen++;
      }
      if (node.state === "up" && node.pending.length > 0) {
        const earliest = Math.min(...node.pending.map((rpc) => rpc.deadlineMs));
        // While input is handled, the next reap has no timer.
        if (node.reapsAtMs !== undefined) assert(node.reapsAtMs <= earliest);
      }
      for (const { id, how } of node.ended) ended.set(`${node.id} ${id}`, how);
    }
    if (more && before.next) {
      kinds.add(before.next.kind);
      assertEquals(simulation.snapshot().nowMs, before.next.atMs);
      const { kind, message, copy } = before.next;
      if (kind !== "message") continue;
      const still = simulation.snapshot().messages
        .some((one) => one.message === message && one.copy === copy);
      assertEquals(still, false, "it has arrived");
    }
  }
  assert(seen > 100 && kinds.size === 4, `${seen}: ${[...kinds]}`);
  for (const { node, id, how } of of("end")) {
    assertEquals(ended.get(`${node} ${id}`), how);
  }
  const { over, next, messages } = simulation.snapshot();
  assertEquals([over, next, messages], [true, undefined, []]);
});

Deno.test("a snapshot has `shownError` if the state passed to `show` can't be cloned", async () => {
  const setUp = (node: AnyNode, { show }: SimulatedProcess) => {
    callbacks(node);
    show(() => () => {});
  };
  const simulation = new Simulation({ ...CALM, setUp });
  await simulation.runUntil({ atMs: 500 });
  const [n0] = simulation.snapshot().nodes;
  assertStringIncludes(n0!.shownError!, "could not be cloned");
  assertEquals((await simulation.run()).violations, []);
});

Deno.test("the verdicts during a passing run never contain a failure", async () => {
  for (const [name, scenario] of everyNth(5, Object.entries(SCENARIOS))) {
    const options = { seed: 5, operations: 40, durationMs: 4000, ...scenario };
    const simulation = new Simulation(options);
    while (await simulation.step()) {
      if (simulation.steps % 250 > 0) continue;
      const wrong = simulation.verdicts()
        .filter(({ outcome }) => outcome === "fail");
      assertEquals(wrong, [], name);
    }
    assertEquals(simulation.result!.outcome, "pass");
  }
});

Deno.test("the verdicts contain a failure before the run ends", async () => {
  const setUp = (node: AnyNode) => {
    node.on("add", () => ({}));
    node.on("read", () => ({ value: -1 }));
  };
  const simulation = new Simulation({
    seed: 1,
    setUp,
    workload: gCounterWorkload,
  });
  await simulation.runUntil({ atMs: 3000 });
  assert(simulation.verdicts().some(({ outcome }) => outcome === "fail"));
  assertEquals(simulation.result, undefined);
});

Deno.test("interventions drop, deliver, delay and duplicate a message", async () => {
  for (const kind of ["drop", "deliver", "delay", "duplicate"] as const) {
    const { simulation, of } = watched();
    const message = await untilSent(simulation, isRpc);
    const { nowMs } = simulation;
    const { arrivesAtMs } = simulation.snapshot().messages
      .find((one) => one.message === message)!;
    const ms = kind === "delay" || kind === "duplicate" ? 50 : undefined;
    await simulation.intervene({
      kind,
      message,
      ...ms === undefined ? {} : { ms },
    });
    const copies = simulation.snapshot().messages
      .filter((one) => one.message === message);
    assertEquals(
      copies.map(({ copy }) => copy),
      {
        drop: [],
        deliver: [0],
        delay: [0],
        duplicate: [0, 1],
      }[kind],
    );
    const { outcome } = await simulation.run();
    assertEquals(outcome, "pass");
    const arrived = of("recv").filter(({ m }) => m === message)
      .map(({ t }) => t);
    assertEquals(
      arrived.map((t) => Math.round(1000 * t)),
      {
        drop: [],
        deliver: [nowMs],
        delay: [arrivesAtMs + 50],
        duplicate: [arrivesAtMs, arrivesAtMs + 50],
      }[kind].map((t) => Math.round(1000 * t)),
    );
    const lost = of("lost").filter(({ m }) => m === message);
    assertEquals(
      lost.map(({ why }) => why),
      kind === "drop" ? ["dropped"] : [],
    );
  }
});

Deno.test("an intervention drops one copy of a message, and the others arrive", async () => {
  const { simulation, of } = watched();
  const message = await untilSent(simulation, isRpc);
  await simulation.intervene({ kind: "duplicate", message, ms: 50 });
  await simulation.intervene({ kind: "duplicate", message, ms: 70 });
  await simulation.intervene({ kind: "drop", message, copy: 1 });
  await assertRejects(
    () => simulation.intervene({ kind: "drop", message, copy: 1 }),
    Error,
    `Cannot drop: message ${message}, copy 1, has arrived, or was lost`,
  );
  await simulation.run();
  assertEquals(of("recv").filter(({ m }) => m === message).length, 2);
  assertEquals(of("lost").filter(({ m }) => m === message).length, 1);
});

Deno.test("interventions cut and mend links, also those of a planned partition", async () => {
  const { simulation } = watched({
    faults: [{
      kind: "partition",
      at: 0,
      until: 8000,
      shape: "single",
    }],
  });
  const heard = () =>
    Object.fromEntries(
      simulation.snapshot().nodes.map(({ id, unheard }) => [
        id,
        unheard.sort().join(),
      ]),
    );
  await simulation.runUntil({ atMs: 1000 });
  const single = { n0: "n1,n2", n1: "n0", n2: "n0" };
  assertEquals(heard(), single);
  await simulation.intervene({ kind: "mend", src: "n0", dest: "n1" });
  assertEquals(heard(), { n0: "n2", n1: "", n2: "n0" });
  await simulation.intervene({
    kind: "cut",
    src: "n1",
    dest: "n2",
    oneWay: true,
  });
  assertEquals(heard(), { n0: "n2", n1: "", n2: "n0,n1" });
  await simulation.intervene({ kind: "cut", src: "n1", dest: "lin-kv" });
  assertEquals(heard()["n1"], "lin-kv");
  await simulation.intervene({ kind: "partition", groups: [["n0"]] });
  assertEquals(heard(), single);
  await simulation.intervene({ kind: "partition", groups: [] });
  assertEquals(heard(), { n0: "", n1: "", n2: "" });
  await simulation.intervene({ kind: "cut", src: "n1", dest: "n2" });
  await simulation.runUntil({ atMs: 9999 });
  assertEquals(heard(), { n0: "", n1: "n2", n2: "n1" });
  await simulation.runUntil({ atMs: 10_000 });
  assertEquals(heard(), { n0: "", n1: "", n2: "" });
  assertEquals((await simulation.run()).outcome, "pass");
});

Deno.test("interventions crash, restart, pause, resume and slow a node, and set its clocks", async () => {
  const { simulation, of } = watched();
  const n1 = () => simulation.snapshot().nodes[1]!;
  const intervene = (action: InterventionAction) =>
    simulation.intervene(action);
  await simulation.runUntil({ atMs: 1000 });
  await intervene({ kind: "pause", node: "n1" });
  assertEquals(n1().state, "paused");
  await simulation.runUntil({ atMs: 1500 });
  assert(n1().unread > 0);
  await intervene({ kind: "resume", node: "n1" });
  assertEquals(n1().state, "up");
  await intervene({ kind: "slow", node: "n1", messageMs: 30 });
  assertEquals(n1().state, "slow");
  await intervene({ kind: "slow", node: "n1", messageMs: 0 });
  assertEquals(n1().state, "up");
  await intervene({
    kind: "clock",
    node: "n1",
    rate: 2,
    wallOffsetMs: -60_000,
  });
  const { clockMs } = n1();
  await simulation.runUntil({ atMs: 2000 });
  assertEquals(n1().clockMs, clockMs + 1000);
  assertEquals([n1().clockRate, n1().wallOffsetMs], [2, -60_000]);
  await intervene({ kind: "crash", node: "n1" });
  assertEquals([n1().state, n1().stats], ["down", undefined]);
  await simulation.runUntil({ atMs: 3000 });
  await intervene({ kind: "restart", node: "n1" });
  assertEquals([n1().state, n1().incarnation], ["up", 2]);
  await intervene({ kind: "pause", node: "n2" });
  await intervene({ kind: "crash", node: "n0" });
  const { outcome, reasons } = await simulation.run();
  assertEquals([outcome, reasons], ["pass", []]); // all faults have ended automatically
  assertEquals(of("start").filter(({ node }) => node === "n0").length, 2);
});

Deno.test("the history contains operations of `ask` interventions, but not messages of `send`", async () => {
  const { simulation, of } = watched({
    setUp: echo,
    workload: echoWorkload,
  });
  await simulation.runUntil({ atMs: 1000 });
  const operation = { f: "echo", value: "by hand" };
  await simulation.intervene({
    kind: "ask",
    client: "c9",
    node: "n2",
    operation,
  });
  const body = { type: "echo", echo: "raw" };
  await simulation.intervene({ kind: "send", src: "c1", dest: "n0", body });
  await simulation.intervene({ kind: "send", src: "c8", dest: "n0", body });
  const { outcome, history } = await simulation.run();
  assertEquals(outcome, "pass");
  const asked = history.filter(({ value }) => value === "by hand");
  assertEquals(
    asked.map(({ process, node, status }) => [process, node, status]),
    [["c9.0", "n2", "ok"]],
  );
  const answers = of("send").filter(({ body }) => body.type === "echo_ok");
  for (const id of ["c1", "c8"]) {
    const to = answers.find(({ dest, body }) =>
      dest === id && body.echo === "raw"
    );
    assert(of("recv").some(({ m }) => m === to.m));
  }
});

Deno.test("a failed check is undecided if a `send` intervention may be the reason", async () => {
  const scenario = SCENARIOS["g-counter"]!;
  const simulation = new Simulation({ seed: 1, ...scenario, faults: [] });
  await simulation.runUntil({ atMs: 1000 });
  const body = { type: "add", delta: 1000 };
  await simulation.intervene({ kind: "send", src: "c1", dest: "n0", body });
  const { outcome, reasons } = await simulation.run();
  assertEquals(outcome, "undecided");
  assertStringIncludes(
    reasons[0]!,
    "messages sent by interventions may be the reason",
  );
});

Deno.test("intervene rejects an intervention without effect and doesn't record it", async () => {
  const { simulation } = watched();
  const early = async (kind: "drop" | "deliver") => {
    const message = simulation.snapshot().messages[0]!.message;
    await assertRejects(
      () => simulation.intervene({ kind, message }),
      Error,
      `Cannot ${kind}: message ${message} initializes a node, so it always arrives`,
    );
  };
  await simulation.runUntil({
    when: () => simulation.snapshot().messages.length > 0,
  });
  await early("drop");
  await early("deliver");
  await simulation.runUntil({ atMs: 1000 });
  const cases: [InterventionAction, string][] = [
    [{ kind: "drop", message: 0 }, "message 0 has arrived, or was lost"],
    [{ kind: "delay", message: 99_999, ms: 1 }, "99999 has not been sent yet"],
    [{ kind: "mend", src: "n0", dest: "n1" }, "n0 to n1 is not cut"],
    [{ kind: "restart", node: "n1" }, "n1 is not down"],
    [{ kind: "resume", node: "n1" }, "n1 is not paused"],
  ];
  for (const [action, why] of cases) {
    await assertRejects(() => simulation.intervene(action), Error, why);
  }
  const twice: [InterventionAction, string][] = [
    [
      { kind: "cut", src: "n0", dest: "n1" },
      "n1 is already cut off from n0",
    ],
    [{ kind: "pause", node: "n2" }, "n2 is already paused"],
    [{ kind: "crash", node: "n2" }, "n2 is down"],
  ];
  for (const [action, why] of twice) {
    await simulation.intervene(action);
    await assertRejects(() => simulation.intervene(action), Error, why);
  }
  assertEquals(simulation.interventions.length, 3);
  await assertRejects(
    () => simulation.intervene({ kind: "pause", node: "n2" }),
    Error,
    "Cannot pause: n2 is down",
  );
  await simulation.runUntil({ atMs: 10_001 });
  await assertRejects(
    () => simulation.intervene({ kind: "crash", node: "n1" }),
    Error,
    "all faults have ended at 10000 ms",
  );
  await simulation.run();
  await assertRejects(
    () => simulation.intervene({ kind: "crash", node: "n1" }),
    Error,
    "Cannot crash: the simulation is over",
  );
});

Deno.test("Simulation rejects malformed interventions", () => {
  const refused = (intervention: Json, error: Json, text: string) =>
    assertThrows(
      () => new Simulation({ ...CALM, interventions: [intervention] }),
      error,
      text,
    );
  refused(
    { kind: "drip", message: 1 },
    RangeError,
    "'kind' must be one of drop,",
  );
  refused({ kind: "drop" }, TypeError, "must have a 'message'");
  refused({ kind: "drop", message: -1 }, RangeError, "'message' must be");
  refused({ kind: "drop", mesage: 1 }, TypeError, "has no option 'mesage'");
  refused({ kind: "delay", message: 1 }, TypeError, "must have a 'ms'");
  refused(
    { kind: "crash", node: "n9" },
    RangeError,
    "'node' must be one of n0,",
  );
  refused(
    { kind: "cut", src: "n0", dest: "kv" },
    RangeError,
    "'dest' must be one of n0,",
  );
  refused(
    { kind: "partition", groups: [["n0"], ["n0"]] },
    RangeError,
    "n0 is there twice",
  );
  refused({ kind: "clock", node: "n0", rate: 0 }, RangeError, "'rate' must be");
  refused(
    { kind: "send", src: "n0", dest: "n1", body: { type: "x" } },
    RangeError,
    "'src' must be a client's id",
  );
  refused(
    { kind: "send", src: "c1", dest: "n1", body: {} },
    TypeError,
    "'body' must be an object with a 'type'",
  );
  refused({ kind: "crash", node: "n0", step: 0.5 }, RangeError, "'step' must");
  refused(null, TypeError, "'intervention' must be an object");
  assertThrows(
    () => new Simulation({ ...CALM, interventions: {} as Json }),
    TypeError,
    "'interventions' must be a list",
  );
});

Deno.test("planned interventions run at their time or step, and those without effect are skipped", async () => {
  const { simulation, of } = watched({
    interventions: [
      { atMs: 1000, kind: "crash", node: "n1" },
      { atMs: 2000, kind: "crash", node: "n1" },
      { atMs: 3000, kind: "restart", node: "n1" },
      { step: 300, kind: "pause", node: "n0" },
      { step: 310, atMs: 9000.5, kind: "resume", node: "n0" },
      { atMs: 50_000, kind: "crash", node: "n1" },
    ],
  });
  const { outcome } = await simulation.run();
  assertEquals(outcome, "pass");
  assertEquals(
    of("intervene").map(({ t, number, kind, node, why }) =>
      [t % 100 === 0 || t === 9000.5 ? t : "then", number, kind, node, why]
        .join(" ").trimEnd()
    ),
    [
      "1000 0 crash n1",
      "2000 1 crash n1 n1 is down",
      "3000 2 restart n1",
      "then 3 pause n0",
      "9000.5 4 resume n0",
    ],
  );
  assertEquals(
    simulation.interventions.map(({ outcome }) => outcome),
    ["done", "without effect", "done", "done", "done", "to come"],
  );
});

/** Interventions with valid nodes, most of which have no effect at their time. */
const action: fc.Arbitrary<InterventionAction> = (() => {
  const node = fc.constantFrom("n0", "n1", "n2", "n3");
  const end = fc.constantFrom("n0", "n1", "n2", "c1", "lin-kv");
  const kinds = <T extends string>(...all: T[]) => fc.constantFrom(...all);
  return fc.oneof(
    fc.record({
      kind: kinds("drop", "deliver", "delay", "duplicate"),
      message: fc.nat(400),
      ms: fc.nat(500),
    }).map(({ kind, message, ms }): InterventionAction =>
      kind === "drop" || kind === "deliver"
        ? { kind, message }
        : { kind, message, ms }
    ),
    fc.record({
      kind: kinds("cut", "mend"),
      src: end,
      dest: end,
      oneWay: fc.boolean(),
    }),
    fc.subarray(["n0", "n1", "n2"]).map((group): InterventionAction => ({
      kind: "partition",
      groups: [group],
    })),
    fc.record({ kind: kinds("crash", "restart", "pause", "resume"), node }),
    fc.record({
      kind: kinds("slow"),
      node,
      messageMs: fc.nat(20),
      callbackMs: fc.nat(3),
    }),
    fc.record({
      kind: kinds("clock"),
      node,
      rate: fc.constantFrom(0.5, 1, 2),
      wallOffsetMs: fc.integer({ min: -1e9, max: 1e9 }),
    }),
    fc.record({
      kind: kinds("ask"),
      client: kinds("c1", "c7"),
      node,
      operation: fc.record({
        f: kinds("read"),
        key: fc.nat(5),
      }),
    }),
    fc.record({
      kind: kinds("send"),
      src: kinds("c1", "c8"),
      dest: node,
      body: fc.constant({ type: "hear" }),
    }),
  );
})();

Deno.test("random interventions replay to the same result and violate no invariant", async () => {
  await fc.assert(
    fc.property(
      fc.nat(1000),
      fc.array(fc.tuple(fc.nat(60), fc.boolean(), action), { maxLength: 25 }),
      fc.boolean(),
      async (seed, moves, faulty) => {
        const options: SimulationOptions = {
          ...UNDER_ALL,
          seed,
          operations: 40,
          faults: faulty ? FAULT_KINDS : [],
        };
        const simulation = new Simulation(options);
        const tried: Intervention[] = [];
        for (const [far, byTime, action] of moves) {
          await simulation.runUntil(
            byTime
              ? { atMs: simulation.nowMs + far * 10 }
              : { step: simulation.steps + far },
          );
          const { steps: step, nowMs: atMs } = simulation;
          tried.push({ step, atMs, ...action });
          await simulation.intervene(action).catch((error) =>
            assert(/^Cannot \w+: /.test(error.message), error.stack)
          );
        }
        const result = await simulation.run();
        const interventions = plan(simulation);
        const again = new Simulation({ ...options, interventions });
        assertEquals(await again.run(), result);
        assertEquals(again.interventions, simulation.interventions);
        // Interventions without effect appear only in the trace.
        const all = new Simulation({ ...options, interventions: tried });
        assertEquals((await all.run()).counts, result.counts);
        // The proxy repeats duplicated requests, so only its history may be wrong.
        const broken = result.violations.map(({ check }) => check)
          .filter((check) => check !== "linearizable");
        assertEquals(broken, []);
      },
    ),
    { numRuns: byForm(5, 15) },
  );
});

Deno.test("Playback.goTo restores the same state and trace in any order", async () => {
  const playback = new Playback({
    ...UNDER_ALL,
    interventions: [{ atMs: 2000, kind: "crash", node: "n3" }],
  });
  const seen = new Map<number, unknown>();
  for (let step = 0; step <= 400; step += 100) {
    await playback.goTo({ step });
    seen.set(step, playback.simulation.snapshot());
  }
  const trace = [...playback.trace];
  for (const step of [300, 0, 400, 100, 100, 200]) {
    await playback.goTo({ step });
    assertEquals(playback.simulation.snapshot(), seen.get(step));
    assertEquals(playback.trace, trace);
  }
  while (await playback.prepare(5));
  for (const step of [199, 198, 197]) {
    await playback.goTo({ step });
    assertEquals(playback.simulation.steps, step);
  }
  await playback.goTo({ step: 400 });
  assertEquals(playback.simulation.snapshot(), seen.get(400));
  await playback.goTo({ atMs: 1234.5 });
  assertEquals(playback.simulation.nowMs, 1234.5);
  await playback.goTo({});
  const { interventions } = playback;
  const batch = await new Simulation({ ...UNDER_ALL, interventions }).run();
  assertEquals(playback.simulation.result, batch);
  assertEquals(playback.trace.length, batch.events);
});

Deno.test("after Playback.prepare, a step back repeats at most 500 steps, also after interventions", async () => {
  const logged: string[] = [];
  const playback = new Playback({
    ...CALM,
    operations: 2000,
    onLog: ({ text }) => logged.push(text),
  });
  await playback.goTo({ step: 6040 });
  while (await playback.prepare(20));
  let began = 0;
  const steps = () => playback.simulation.steps;
  // The first call of `when` shows where the repeated run began.
  const back = async (step: number) => {
    began = -1;
    await playback.goTo({
      step,
      when: () => {
        if (began === -1) began = steps();
        return false;
      },
    });
    return steps() - began;
  };
  assert(await back(6039) <= 500);
  assert(await back(6038) <= 5000);
  await playback.intervene({ kind: "crash", node: "n1" });
  await playback.goTo({ step: 6140 });
  const then = playback.simulation.snapshot();
  while (await playback.prepare(20));
  assert(await back(6139) <= 500);
  await playback.goTo({ step: 6140 });
  assertEquals(playback.simulation.snapshot(), then);
  assertEquals(playback.log.length, logged.length);
});

Deno.test("an intervention in the past discards the later trace", async () => {
  const playback = new Playback(CALM);
  await playback.goTo({ atMs: 4000 });
  await playback.intervene({ kind: "pause", node: "n2" });
  await playback.goTo({ atMs: 5000 });
  const before = playback.trace.length;
  await playback.goTo({ atMs: 2000 });
  await assertRejects(
    () => playback.intervene({ kind: "resume", node: "n2" }),
    Error,
    "n2 is not paused",
  );
  assertEquals(playback.trace.length, before);
  await playback.intervene({ kind: "crash", node: "n1" });
  assert(playback.trace.length < before);
  assertEquals(
    playback.interventions.map(({ kind }) => kind),
    ["crash", "pause"],
  );
  await playback.goTo({ atMs: 6000 });
  const { nodes } = playback.simulation.snapshot();
  assertEquals(nodes.map(({ state }) => state), ["up", "down", "paused"]);
  await playback.goTo({});
  const { interventions } = playback;
  const { hash } = await new Simulation({ ...CALM, interventions }).run();
  assertEquals(playback.simulation.result!.hash, hash);
});

Deno.test("intervene after a plain run says how to start a simulation that allows it", async () => {
  const simulation = new Simulation(CALM);
  await simulation.run();
  await assertRejects(
    () => simulation.intervene({ kind: "crash", node: "n0" }),
    Error,
    "start it with 'step'",
  );
});
