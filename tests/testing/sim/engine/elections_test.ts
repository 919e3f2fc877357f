/** The option `elections` of a simulation. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { countLeaderChanges } from "../../../../lib/testing/elections/leader_watch.ts";
import { REGISTER_OPERATIONS } from "../../../../lib/testing/maelstrom/workloads/lin_kv.ts";
import {
  type ElectionOptions,
  forceElections,
  linKvWorkload,
  shrink,
  Simulation,
  type SimulationOptions,
  type TraceEvent,
} from "../../../../lib/testing/sim/mod.ts";
import { linKv, RpcError } from "../../../../lib/mod.ts";
import { createSetUp, setUp } from "../../../fixtures/raft/raft.ts";

const BASE: SimulationOptions = {
  seed: 2,
  setUp,
  workload: linKvWorkload,
  elections: forceElections(REGISTER_OPERATIONS),
  network: { latency: { distribution: "constant", meanMs: 0 } },
};

async function run(options: Partial<SimulationOptions> = {}) {
  const trace: TraceEvent[] = [];
  const onTrace = (line: string) => void trace.push(JSON.parse(line));
  const result = await new Simulation({ ...BASE, ...options, onTrace }).run();
  assert(result.elections);
  return { ...result, ...result.elections, trace };
}

/** Sets up a node that serves only during the first probe. That begins after 10 s, as there is no leader. */
function servingOnce(): SimulationOptions["setUp"] {
  return (node) => {
    let isServing = true;
    node.after(10_500, () => isServing = false);
    const serve = ({ body }: { body: { key: number } }) => {
      if (!isServing) throw new RpcError(11, "gone");
      return { value: body.key };
    };
    node.on<{ key: number }>("write", (request) => (serve(request), {}));
    node.on<{ key: number }>("read", serve);
  };
}

Deno.test("elections: the count of leader changes is the true one", async () => {
  for (const [seed, nodes] of [[1, 3], [2, 3], [3, 5]] as const) {
    const winners: string[] = [];
    const setUp = createSetUp({ onElected: (node) => winners.push(node) });
    const { leadership } = await run({ seed, nodes, setUp });
    const changes = winners.slice(1).filter((node, i) => node !== winners[i]);
    assert(changes.length > 1);
    assertEquals(countLeaderChanges(leadership), changes.length);
  }
});

Deno.test("elections: the plan's requests replace the load and the final operations", async () => {
  const final = () => [{ f: "read", key: "final" }];
  const { history, operationCount, faults, outcome } = await run({
    workload: { ...linKvWorkload, final },
  });
  assertEquals(outcome, "pass");
  const indexes = history.map(({ index }) => index);
  assertEquals(new Set(indexes).size, history.length);
  assertEquals(
    indexes.filter((index) => index < operationCount),
    [...Array(operationCount).keys()],
  );
  assert(history.every(({ final }) => !final));
  assert(history.every(({ index, probe }) => probe || index < operationCount));
  assertEquals(faults, []);
});

Deno.test("elections: the result and the trace have the same faults, which all end", async () => {
  const { chosenFaults, trace } = await run();
  const timeOfHeal = (number: number | undefined) =>
    trace.find(({ e, fault }) => e === "heal" && fault === number)?.t;
  assertEquals(
    chosenFaults.map(({ kind, at, until }) => [kind, at, until]),
    trace.filter(({ e }) => e === "fault")
      .map(({ kind, t, fault }) => [kind, t, timeOfHeal(fault)]),
  );
  assert(trace.some(({ why }) => why === "partition"));
});

Deno.test("elections: most messages between nodes take equally long, and some take seconds", async () => {
  const { trace } = await run();
  const sends = trace.filter(({ e }) => e === "send");
  const delaysMs = trace.flatMap(({ e, m = 0, t }) => {
    const sent = sends[m];
    const isVoteOrEntry = sent?.body?.["term"] !== undefined;
    return e === "recv" && isVoteOrEntry ? Math.round(t - sent.t) : [];
  }).sort((a, b) => a - b);
  assertEquals(delaysMs[Math.floor(delaysMs.length / 2)], delaysMs[0]);
  assert(Math.max(...delaysMs) > 1000);
});

Deno.test("elections: requests need no replies, handlers need not end, and nodes need not agree", async () => {
  const { violations, history, operationCount } = await run({
    checks: [{ name: "agreed", check: () => undefined, atEnd: () => "no" }],
    setUp(node) {
      node.on("read", () => new Promise(() => {}));
      node.on("write", () => new Promise(() => {}));
    },
  });
  assertEquals(violations, []);
  assert(history.length >= operationCount);
  assert(history.every(({ error }) => error === "no reply"));
});

Deno.test("elections: a reply after Maelstrom's timeout still counts", async () => {
  const { violations, history } = await run({
    onlyFaults: [],
    workload: { ...linKvWorkload, keepsClients: false, check: () => [] },
    setUp(node) {
      const reply = () => node.sleep(3000).then(() => ({ value: 1 }));
      node.on("read", reply);
      node.on("write", () => reply().then(() => ({})));
    },
  });
  assertEquals(violations, []);
  assertEquals(history[0]?.status, "ok");
});

Deno.test("elections: `onlyOperations` keeps the indexes of the requests", async () => {
  const whole = await run();
  const { history } = await run({ onlyOperations: [1, 4] });
  assertEquals(
    history.map(({ index, request }) => [index, request]),
    whole.history.filter(({ index }) => index === 1 || index === 4)
      .map(({ index, request }) => [index, request]),
  );
});

Deno.test("elections: the plan's faults are numbered after those of `faults`", async () => {
  const faults = [{ kind: "loss", at: 0, until: 1, probability: 0 }] as const;
  const kindsWith = async (options: Partial<SimulationOptions>) => {
    const { trace } = await run({ ...options, onlyOperations: [] });
    return trace.filter(({ e }) => e === "fault").map(({ kind }) => kind);
  };
  assertEquals(await kindsWith({ faults, onlyFaults: [0] }), ["loss"]);
  const firstOfPlan = await kindsWith({ onlyFaults: [0] });
  assertEquals(firstOfPlan.length, 1);
  assertEquals(await kindsWith({ faults, onlyFaults: [1] }), firstOfPlan);
});

Deno.test("elections: the run ends with its plan, unless an added fault lasts longer", async () => {
  const faults = [{ kind: "crash", at: 0, until: 9000, node: "n0" }] as const;
  const runWith = (onlyFaults: number[]) =>
    run({ faults, onlyFaults, onlyOperations: [0] });
  assert((await runWith([])).simulatedMs < 9000);
  const { simulatedMs, violations } = await runWith([0]);
  assert(simulatedMs > 9000);
  assertEquals(violations, []);
});

Deno.test("elections: a node that is down gets no request", async () => {
  const { history } = await run({
    durationMs: 1e6,
    quietMs: 0,
    faults: [{ kind: "crash", at: 0, until: Infinity, node: "n0" }],
    setUp() {},
  });
  assert(history.length > 0);
  assert(history.every(({ node }) => node !== "n0"));
});

Deno.test("elections: a node that never answers `init` ends the run", async () => {
  const { violations } = await run({
    setUp(node) {
      node.every(100, () => {});
      node.on("init", () => new Promise(() => {}));
    },
  });
  assertEquals(violations[0]?.check, "set-up");
});

Deno.test("elections: shrinking keeps three nodes", async () => {
  const { options, result } = await shrink({
    ...BASE,
    nodes: 5,
    setUp: (node) => node.on("write", () => ({ type: "wrong" })),
  });
  assertEquals([options.nodes, options.onlyFaults], [3, []]);
  assertEquals(result.history.length, 1);
});

Deno.test("elections: wrong options are rejected by name", async () => {
  const { faultCount, operationCount } = await run({ onlyFaults: [] });
  const cases: [options: object, text: string][] = [
    [{ elections: true }, "'elections' must be an object"],
    [{ elections: { ...BASE.elections } }, "a result of forceElections()"],
    [{ workload: undefined }, "'elections' needs a 'workload'"],
    [{ nodes: 2 }, "'nodes' must be at least 3 with 'elections', got 2"],
    [{ onlyFaults: [faultCount] }, `faults 0 to ${faultCount - 1}`],
    [{ onlyOperations: [operationCount] }, `0 to ${operationCount - 1}`],
  ];
  for (const [options, text] of cases) {
    assertThrows(() => new Simulation({ ...BASE, ...options }), Error, text);
  }
});

Deno.test("forceElections: wrong options are rejected by name", () => {
  const { write } = REGISTER_OPERATIONS;
  const cases: [options: unknown, text: string][] = [
    [true, "'elections' must be an object"],
    [{ read: write }, "'elections.write' must be a function"],
    [{ write }, "'elections.read' must be a function"],
    [{ write, read: write, cas: 1 }, "'elections.cas' must be a function"],
    [{ write, read: write, restarts: 1 }, "'elections.restarts' must be true"],
    [{ write, read: write, electionMs: 0 }, "electionMs' must"],
  ];
  for (const [options, text] of cases) {
    assertThrows(() => forceElections(options as ElectionOptions), Error, text);
  }
});

Deno.test("forceElections: slower elections make a run longer", async () => {
  const options = { ...REGISTER_OPERATIONS, electionMs: 4000 };
  // Without a leader, each step waits as long as it may.
  const usual = await run({ setUp() {} });
  const slow = await run({ setUp() {}, elections: forceElections(options) });
  assert(slow.simulatedMs > 1.5 * usual.simulatedMs);
});

Deno.test("elections: a cluster that stops serving fails, unless `recoveryMs` is 0", async () => {
  const { violations } = await run({ setUp: servingOnce() });
  assertEquals(
    violations.map(({ check, kind }) => [check, kind]),
    [["progress", "no-recovery"]],
  );
  const excused = await run({ setUp: servingOnce(), recoveryMs: 0 });
  assertEquals(excused.violations, []);
  assert(excused.finalReads.length > 0);
});

Deno.test("elections: a failed recovery shrinks to its probes, and a request that lets time pass", async () => {
  const { options } = await shrink({ ...BASE, setUp: servingOnce() });
  assertEquals([options.onlyFaults, options.onlyOperations?.length], [[], 3]);
});

Deno.test("elections: after a crash, only nodes with a journal must serve again", async () => {
  const faults = [{
    kind: "crash",
    at: 11_000,
    until: 11_001,
    node: "n0",
  }] as const;
  for (const usesJournal of [false, true]) {
    const serve = servingOnce();
    const { violations } = await run({
      faults,
      durationMs: 12_000,
      setUp(node, process) {
        if (usesJournal) process.journal.read();
        serve(node, process);
      },
    });
    assertEquals(violations.length, usesJournal ? 1 : 0);
  }
});

Deno.test("forceElections: without `overwrite` and `cas`, each key is written once", async () => {
  const { write, read } = REGISTER_OPERATIONS;
  const countRewrites = async (elections: SimulationOptions["elections"]) => {
    const { history } = await run({ seed: 4, elections });
    const keys = history.filter(({ f }) => f !== "read").map(({ key }) => key);
    return keys.length - new Set(keys).size;
  };
  assertEquals(await countRewrites(forceElections({ write, read })), 0);
  assert(await countRewrites(BASE.elections) > 0);
});

Deno.test("forceElections: with `restarts`, replicas crash and recover from their journals", async () => {
  const { chosenFaults, outcome, trace } = await run({
    setUp: (node, { journal }) => linKv(node, { journal }),
    elections: forceElections({ ...REGISTER_OPERATIONS, restarts: true }),
  });
  const crashCount = chosenFaults.filter(({ kind }) => kind === "crash").length;
  assert(crashCount > 0);
  assertEquals(trace.filter(({ e }) => e === "start").length, 3 + crashCount);
  assertEquals(outcome, "pass");
});
