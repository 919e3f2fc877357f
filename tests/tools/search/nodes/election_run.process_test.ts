/** The election runs of `gyre sim --node`, with the worker's tasks in this thread. */
import { match } from "node:assert/strict";
import { assert, assertEquals } from "@std/assert";
import { type AnyNode, Node } from "../../../../lib/core/node/node.ts";
import { linKv } from "../../../../lib/protocols/solutions/lin_kv.ts";
import { txnListAppend } from "../../../../lib/protocols/solutions/transactions.ts";
import { drawNodeCount } from "../../../../lib/testing/elections/draw_plan.ts";
import { countLeaderChanges } from "../../../../lib/testing/elections/leader_watch.ts";
import { withElections } from "../../../../lib/tools/search/nodes/election_run.ts";
import { NodeEngine } from "../../../../lib/tools/search/nodes/engine.ts";
import { type Choices, plan } from "../../../../lib/tools/search/nodes/plan.ts";
import { runTask } from "../../../../lib/tools/search/nodes/run_task.ts";
import { scenarioNamed } from "../../../../lib/tools/search/nodes/scenario_named.ts";
import type { Task } from "../../../../lib/tools/search/nodes/tasks.ts";
import type { Workers } from "../../../../lib/tools/search/workers.ts";
import {
  RAFT_MISTAKES,
  type RaftMistake,
} from "../../../fixtures/raft/mistakes.ts";
import { createSetUp, setUp } from "../../../fixtures/raft/raft.ts";
import { byForm, isFull } from "../../../support/form.ts";
import { test } from "../../../support/permissions.ts";
import { optionsOf } from "../../../support/runner/records.ts";
import { program } from "./program.ts";

type SetUp = typeof setUp;

const MODULE = new URL("program.ts", import.meta.url).href;
const WORKER = { ask: (task: Task) => runTask(task, () => {}) };
const WORKERS = {
  use: (job: (worker: unknown) => unknown) => job(WORKER),
} as Workers<Task>;

const evenSeeds = (length: number) =>
  Array.from({ length }, (_, i) => 2 * (i + 1));
const trial = (seed: number) => ({ seed, cut: {}, demands: { strict: false } });

/** Gives the module this code, and returns the choices of a search of it. */
function choose(code: SetUp, choices: Partial<Choices> = {}): Choices {
  program.setUp = code;
  return { seed: 2, node: MODULE, workload: "lin-kv", ...choices };
}

function engineOf(
  code: SetUp,
  choices?: Partial<Choices>,
  isSingle = false,
): NodeEngine {
  return new NodeEngine({
    choices: choose(code, choices),
    test: optionsOf("1"),
    isSingle,
    logLevel: undefined,
    traceFile: undefined,
    diagramFile: undefined,
    diagram: {},
    countsRareEvents: false,
  }, WORKERS);
}

async function planOf(code: SetUp, changes?: Partial<Choices>) {
  const choices = choose(code, changes);
  const usual = await plan(choices);
  const planned = await withElections(usual, choices, Node);
  return { ...planned.options, isUsual: planned === usual };
}

async function findFailure(engine: NodeEngine, seedCount: number) {
  for (const seed of evenSeeds(seedCount)) {
    const played = await engine.play(trial(seed));
    if (played.result.outcome !== "valid") return played;
  }
  return undefined;
}

/** Returns nodes that talk to each other, and handle no request. */
function chatter(node: AnyNode): void {
  node.on("hello", () => {});
  node.on("init", () => void node.send("n0", { type: "hello" }));
}

test("even seeds of a user's consensus are election runs, without other faults", async () => {
  for (const seed of evenSeeds(8)) {
    const { elections, nodes, faults, bytes, nodeOptions } = await planOf(
      setUp,
      { seed },
    );
    assert(elections);
    assertEquals(nodes, drawNodeCount(seed));
    assertEquals([faults, bytes, nodeOptions], [[], undefined, {}]);
  }
});

test("all other runs stay as they are", async () => {
  const cases: Partial<Choices>[] = [
    { seed: 3 },
    { nodes: 2 },
    { faults: [] },
    { workload: "broadcast" },
    { workload: "lin-kv-proxy" },
    { node: undefined },
    {
      challenge: {
        test: { ...optionsOf("1"), workload: "lin-kv" },
        clientsPerNode: undefined,
      },
    },
  ];
  for (const choices of cases) {
    assert((await planOf(setUp, choices)).isUsual, JSON.stringify(choices));
  }
});

test("nodes that talk only to a service or to themselves keep their runs", async () => {
  assert((await planOf(scenarioNamed("lin-kv-proxy").setUp)).isUsual);
  const { isUsual } = await planOf((node) => {
    node.on("hello", () => {});
    node.on("init", () => void node.send(node.nodeId, { type: "hello" }));
  });
  assert(isUsual);
});

test("an election run takes the user's flags, and adds the named faults except partitions", async () => {
  const { nodes, faults, bytes, nodeOptions } = await planOf(setUp, {
    nodes: 4,
    bytes: true,
    faults: ["partition", "loss", "max-pending"],
  });
  assertEquals([nodes, faults], [4, ["loss"]]);
  assert(bytes && nodeOptions?.maxPending);
  assertEquals((await planOf(setUp, { needs: 7 })).nodes, 7);
});

test("the plan's times grow with the time that the nodes need to serve", async () => {
  const { elections } = await planOf((node) => {
    chatter(node);
    const startMs = node.now();
    node.on("write", () => node.now() > startMs + 3000 ? {} : undefined);
  });
  assert((elections?.electionMs ?? 0) > 3000);
});

test("an election run passes if it has nothing to check", async () => {
  const { result, options } = await engineOf(chatter).play(trial(2));
  assertEquals([result.outcome, options.forcesElections], ["valid", true]);
  assertEquals(result.leadership?.takeovers, []);
});

test("a pass tells the search whether a node has crashed", async () => {
  const kindsWith = async (faults: Choices["faults"]) => {
    const { result } = await engineOf(chatter, { faults }).play(trial(2));
    return new Set(result.causedFaults.map(({ kind }) => kind));
  };
  assertEquals(await kindsWith(undefined), new Set());
  assertEquals(await kindsWith(["crash"]), new Set(["crash"]));
});

test("a correct Raft passes its election runs", async () => {
  const failure = await findFailure(engineOf(setUp), byForm(5, 500));
  assertEquals(failure?.seed, undefined);
});

test("Gyre's own replicas pass their election runs, with changes of leader", async () => {
  const replicas = { "lin-kv": linKv, "txn-list-append": txnListAppend };
  for (const [workload, replicate] of Object.entries(replicas)) {
    const engine = engineOf((node) => replicate(node), { workload });
    for (const seed of evenSeeds(byForm(1, 150))) {
      const { outcome, leadership } = (await engine.play(trial(seed))).result;
      assertEquals(outcome, "valid", `${workload}, seed ${seed}`);
      assert(leadership && countLeaderChanges(leadership) > 0);
    }
  }
});

// In the short form, the next tests show that election runs find one of them.
test(
  "election runs find most mistakes in a Raft",
  { ignore: !isFull },
  async () => {
    const missed: RaftMistake[] = [];
    for (const mistake of Object.keys(RAFT_MISTAKES) as RaftMistake[]) {
      const engine = engineOf(createSetUp({ mistake }));
      if (!await findFailure(engine, 200)) missed.push(mistake);
    }
    assert(missed.length <= 1, `missed: ${missed.join(", ")}`);
  },
);

test("a failure has its leaders and faults, shrinks, and repeats", async () => {
  const engine = engineOf(createSetUp({ mistake: "vote-ignores-log" }), {
    nodes: 3,
    twice: true,
  });
  const failure = await findFailure(engine, 20);
  assert(failure?.options.forcesElections);
  const { leadership, causedFaults, findings, history } = failure.result;
  assertEquals(leadership?.heartbeatType, "append_entries");
  assert(causedFaults.some(({ kind }) => kind === "partition"));
  assert(findings.every(({ check }) => check !== "repeatable"));

  const { small } = await engine.shrink(failure, {
    maxMs: Infinity,
    signal: new AbortController().signal,
    onAttempt() {},
  });
  assertEquals(small.result.outcome, "invalid");
  assert(small.result.history.length < history.length / 2);
  assert(small.result.causedFaults.length < causedFaults.length);
  assertEquals((await engine.play(small)).result, small.result);
});

test("a failure names the rule of Raft that a node broke", async () => {
  const engine = engineOf(createSetUp({ mistake: "vote-ignores-log" }));
  const failure = await findFailure(engine, 20);
  assertEquals(failure?.result.causes?.[0]?.kind, "lacks-entry");
});

test("a failure lists the added and the chosen faults in the order of their start", async () => {
  const engine = engineOf((node) => {
    chatter(node);
    node.on("read", () => ({ value: "never written" }));
  }, { faults: ["drift", "wall-clock"] });
  const { causedFaults } = (await engine.play(trial(2))).result;
  const times = causedFaults.map(({ fromUs }) => fromUs);
  assert(causedFaults.slice(1).some(({ kind }) => kind === "drift"));
  assertEquals(times, times.toSorted((a, b) => a - b));
});

test("the statistics of one seed list the added faults by number, and then the chosen ones", async () => {
  const engine = engineOf(chatter, { faults: ["drift"] }, true);
  await engine.play(trial(2));
  const text = engine.statistics(1)?.lines.join("\n") ?? "";
  match(text, /^ {2}fault 0: \d+ to \d+ ms: drift/m);
  match(text, /^ {2}for elections: [\d.]+ to [\d.]+ ms: partition/m);
});

test("the statistics have a row for election runs", async () => {
  const engine = engineOf(chatter);
  await engine.play(trial(2));
  await engine.play(trial(4));
  const lines = engine.statistics(1)?.lines ?? [];
  assert(lines.some((line) => /^\(elections\) +2 /.test(line)));
});

test("a pass tells the search how its final reads have ended", async () => {
  const { finalReads = [] } = (await engineOf(chatter).play(trial(2))).result;
  assert(finalReads.length > 0);
  assert(finalReads.every(({ status }) => status !== "ok"));
});

test("--faults crash lets the plan restart nodes", async () => {
  const countRestarts = async (faults: Choices["faults"]) => {
    const { result } = await engineOf(chatter, { faults }).play({
      ...trial(2),
      cut: { requests: [] },
    });
    // The added crashes begin at whole ms, and last longer.
    return result.causedFaults.filter(({ kind, fromUs }) =>
      kind === "crash" && fromUs % 1000 !== 0
    ).length;
  };
  assertEquals(await countRestarts(["drift"]), 0);
  assert(await countRestarts(["crash"]) > 0);
});
