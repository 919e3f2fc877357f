/** A simulation shares no data with its caller, its workload or its services. */
import { assert, assertEquals } from "@std/assert";
import {
  type AnyNode,
  explore,
  type HistoryEntry,
  type Intervention,
  isLinearizable,
  Random,
  shrink,
  type ShrinkOptions,
  Simulation,
  type SimulationOptions,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { maelstromServices } from "../../../lib/testing/maelstrom/services.ts";
import {
  assertNothingShared,
  type Caller,
} from "../../support/careless_caller.ts";
import fc from "../../support/fast_check.ts";
import { smallRun } from "../../support/sim/small_run.ts";

const SEEDS = fc.nat();

/** A node that passes each request to the service "mirror". */
function setUp(node: AnyNode): void {
  node.on("hello", () => ({}));
  node.on("say", async ({ body }) => {
    const { words } = await node.rpc("mirror", {
      type: "say",
      words: body.words,
    });
    return { words };
  });
}

/** Returns a workload with all members, which holds its arguments and results. */
function createWorkload(caller: Caller): Workload {
  /** First ruins all that earlier calls have seen. */
  function holding<Args extends unknown[], R>(method: (...args: Args) => R) {
    return (...args: Args) => {
      caller.movesOn();
      return caller.holds(method(...caller.holds(args)));
    };
  }
  const say = (...words: unknown[]) => ({ f: "say", value: words });
  const check = holding<
    Parameters<Workload["check"]>,
    ReturnType<Workload["check"]>
  >((history) => [
    { check: "mine", outcome: "pass", text: JSON.stringify(history) },
  ]);
  return {
    generate: holding((random, index, nodes) => say(index, random.pick(nodes))),
    request: holding(({ value }) => ({ type: "say", words: value })),
    result: holding((_, { words }) => words),
    followUp(entry) {
      const operations = entry.index === 0 ? [say(entry.result)] : [];
      return caller.holds([operations, entry] as const)[0];
    },
    prepare: holding((topology) => ({ type: "hello", topology })),
    probe: holding((node) => [say(node), say(node)]),
    final: holding((history) => [say(history?.length)]),
    latencies: holding((history) => ({ mine: [history.length] })),
    check,
    checkStored: check,
    replies: caller.holds({ say: { words: { listOf: "any" } } }),
  };
}

function createOptions(seed: number, caller: Caller): SimulationOptions {
  return {
    seed,
    nodes: 2,
    setUp,
    operations: 5,
    durationMs: 500,
    recoveryMs: 100,
    quietMs: 100,
    workload: () => createWorkload(caller),
    nodeOptions: { rpcTimeoutMs: 50 },
    network: { latency: { distribution: "constant", meanMs: 10 } },
    faults: [
      { kind: "duplication", at: 0, until: 400, probability: 0.5 },
      { kind: "crash", node: "n1", at: 200, until: 250 },
    ],
    onlyFaults: [0, 1],
    onlyOperations: [0, 1, 3, 4],
    interventions: [{ atMs: 300, kind: "partition", groups: [["n0"]] }],
    services: () => ({
      mirror: {
        handle(request) {
          caller.movesOn();
          const { words } = caller.holds(request).body;
          return caller.holds({ type: "say_ok", words });
        },
      },
    }),
    onLog: caller.holds,
  };
}

function sendAt(atMs: number): Intervention {
  const body = { type: "say", words: ["extra"] };
  return { atMs, kind: "send", src: "c9", dest: "n0", body };
}

Deno.test("a simulation has the same run if its caller changes all that passes between them", async () => {
  const property = fc.property(SEEDS, async (seed) => {
    await assertNothingShared(async (caller) => {
      const seen: unknown[] = [];
      function see(value: unknown) {
        seen.push(caller.reads(value));
        caller.movesOn();
      }
      const options = caller.holds(createOptions(seed, caller));
      const simulation = new Simulation(options);
      caller.movesOn();
      for (const atMs of [100, 210, 320]) {
        await simulation.runUntil({ atMs });
        const { atMs: _, ...action } = sendAt(atMs);
        const applied = simulation.intervene(caller.holds(action));
        caller.movesOn();
        see(await applied);
        see(simulation.snapshot());
        see(simulation.interventions);
        see(simulation.verdicts());
        caller.holds(simulation.history);
      }
      const past = simulation.interventions.map((done) => done.intervention);
      simulation.planInterventions(caller.holds([...past, sendAt(400)]));
      caller.movesOn();
      see(await simulation.run());
      see(simulation.verdicts());
      see(simulation.verdicts());
      see(simulation.snapshot());
      return seen;
    });
  });
  await fc.assert(property, { numRuns: 5 });
});

Deno.test("a simulation's `history` stays up to date, even with late replies", async () => {
  const simulation = smallRun({
    clientTimeoutMs: 10,
    setUp: (node) =>
      node.on("echo", ({ body }) => node.sleep(20).then(() => body)),
  });
  const { history } = simulation;
  const result = await simulation.run();
  assertEquals(history, result.history);
  assert(history[0]?.isAnsweredLate);
});

Deno.test("a workload may take entries from its client's history", async () => {
  const lengths: number[] = [];
  const workload: Workload = {
    generate(_random, _index, _nodes, client) {
      lengths.push((client!.history as unknown[]).splice(0).length);
      return { f: "echo" };
    },
    request: () => ({ type: "echo" }),
    check: () => [],
  };
  await smallRun({ workload, clients: 1, operations: 3 }).run();
  assertEquals(lengths, [0, 1, 2]);
});

Deno.test("a check may change its map of nodes without affecting other checks", async () => {
  const { reasons } = await smallRun({
    checks: [
      {
        name: "a",
        check: (nodes) => void (nodes as Map<string, AnyNode>).clear(),
      },
      { name: "b", check: (nodes) => nodes.size > 0 ? undefined : "no nodes" },
    ],
  }).run();
  assertEquals(reasons, []);
});

Deno.test("shrink finds the same run if its caller changes the options and each candidate", async () => {
  await assertNothingShared(async (caller) => {
    const options: SimulationOptions = {
      ...createOptions(1, caller),
      checks: [{ name: "mine", check: () => undefined, atEnd: () => "fails" }],
    };
    const limits: ShrinkOptions = {
      accepts: ({ onlyOperations }) =>
        Promise.resolve(caller.holds(onlyOperations)?.length !== 0),
      onRun: ({ result, options }) => caller.holds([result, options.network]),
    };
    const shrunk = shrink(options, caller.holds(limits));
    caller.holds([options.network, options.faults, options.onlyOperations]);
    caller.movesOn();
    const { result, runs } = await shrunk;
    return [result, runs];
  });
});

Deno.test("Maelstrom's services keep their values if a caller changes requests and replies", async () => {
  const request = fc.record({
    type: fc.constantFrom("read", "write", "cas"),
    key: fc.nat(1),
    value: fc.jsonValue(),
    to: fc.jsonValue(),
    create_if_not_exists: fc.boolean(),
  });
  const ids = fc.constantFrom("lin-kv", "seq-kv", "lww-kv");
  const property = fc.property(
    ids,
    fc.array(request),
    async (dest, bodies) => {
      await assertNothingShared((caller) => {
        const service = maelstromServices(new Random(1, "services"))[dest]!;
        return bodies.map((body) => {
          caller.movesOn();
          const request = { src: "n1", dest, body: structuredClone(body) };
          return caller.reads(service.handle(caller.holds(request)));
        });
      });
    },
  );
  await fc.assert(property);
});

Deno.test("explore tries all actions of a system that returns its own list of them", () => {
  const start = () => {
    const waiting = ["a", "b"];
    return {
      actions: () => waiting,
      act: (action: string) => void waiting.splice(waiting.indexOf(action), 1),
      state: () => waiting.join(),
      problem: () => waiting.join() === "a" ? "b came first" : undefined,
    };
  };
  assertEquals(explore({ start }).counterexample?.schedule, ["b"]);
});

Deno.test("isLinearizable: a model may change the state that it gets", () => {
  // The two appends overlap, and only the second order explains the read.
  const history = [
    { f: "append", value: "a", invokedAt: 0, completedAt: 2 },
    { f: "append", value: "b", invokedAt: 1, completedAt: 3 },
    { f: "read", result: "ba", invokedAt: 4, completedAt: 5 },
  ].map((entry, index): HistoryEntry => (
    {
      ...entry,
      index,
      process: `c${index}`,
      node: "n0",
      status: "ok",
      final: false,
    }
  ));
  const { outcome } = isLinearizable(history, {
    initial: [] as unknown[],
    step(list, { f, value, result }) {
      if (f === "read") return list.join("") === result ? list : undefined;
      list.push(value);
      return list;
    },
  });
  assertEquals(outcome, "pass");
});
