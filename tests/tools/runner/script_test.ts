/** Scripts: drawing, cutting and playing them. */
import { assert, assertEquals } from "@std/assert";
import type { Fault } from "../../../lib/testing/trace/fault.ts";
import { SCRIPT_FAULTS } from "../../../lib/tools/runner/script.ts";
import { toTraceEvents } from "../../../lib/tools/runner/trace.ts";
import { cutRun } from "../../../lib/tools/search/programs/cut_run.ts";
import {
  drawRun,
  type ScriptedRun,
} from "../../../lib/tools/search/programs/draw_run.ts";
import { playRun } from "../../../lib/tools/search/programs/play_run.ts";
import { testCommand } from "../../support/test_command.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";

function testOf(args: string) {
  return testCommand(args.split(" ")).options;
}

/** A run of three nodes. Each request is a time and a client. */
function runOf(requests: [number, number][], faults: Fault[]): ScriptedRun {
  return {
    ...testOf("-w unique-ids --node-count 3 --concurrency 2n"),
    seed: 1,
    script: {
      requests: requests.map(([atMs, client]) => ({ atMs, client, seed: 0 })),
      faults,
    },
  };
}

/** Pings n1 without waiting, and returns the state of its clock. */
const pinging: FakeProgram = (node) => ({ type }) => {
  if (type === "generate") node.call("n1", { type: "ping" });
  return { id: [node.clock.rate, node.clock.offsetMs] };
};

async function play(requests: [number, number][], ...faults: Fault[]) {
  const run = { ...cutRun(runOf(requests, faults), {}), timeLimitMs: 2000 };
  const { result } = await playRun(
    run,
    { strict: false },
    fakeMachine(pinging),
  );
  const pings = result.messages.filter(({ line }) => line.includes('"ping"'));
  return { ...result, pings };
}

/** One request during the fault, and one after it. */
const TWO: [number, number][] = [[10, 0], [1000, 0]];
const DURING = { at: 0, until: 500 };

Deno.test("script: a request waits for its client, but not for others", async () => {
  const { history } = await play([[5, 0], [5, 0], [5, 3], [7, 1]]);
  assertEquals(
    history.map(({ node, invokedAt }) => `${node} ${Math.round(invokedAt)}`),
    ["n0 5", "n0 5", "n0 6", "n1 7"],
  );
});

Deno.test("script: faults of messages last for their time, and spare clients", async () => {
  const drops = { n1: ["n0"] };
  const cut = await play(TWO, {
    kind: "partition",
    ...DURING,
    shape: "links",
    drops,
  });
  assertEquals(cut.pings.map(({ lost }) => lost), ["partition", undefined]);
  const lossy = await play(TWO, { kind: "loss", ...DURING, probability: 1 });
  assertEquals(lossy.pings.map(({ lost }) => lost), ["loss", undefined]);
  assertEquals(lossy.history.map(({ status }) => status), ["ok", "ok"]);
  const slow = await play(TWO, {
    kind: "slow",
    ...DURING,
    src: "n0",
    dest: "n1",
    factor: 11,
  });
  assertEquals(slow.pings.map((one) => one.arrivedUs! - one.sentUs), [
    50_000,
    0,
  ]);
  const twice = await play(TWO, {
    kind: "duplication",
    ...DURING,
    probability: 1,
  });
  const events = toTraceEvents(twice.pings, twice.causedFaults);
  assertEquals(events.map(({ e, kind }) => kind ?? e), [
    ...["duplication", "send", "recv", "recv", "heal", "send", "recv"],
  ]);
});

Deno.test("script: a paused node replies later, and a crashed one gets requests after its restart", async () => {
  const paused = await play(TWO, { kind: "pause", ...DURING, node: "n0" });
  const ends = paused.history.map(({ completedAt }) => Math.round(completedAt));
  assertEquals(ends, [500, 1001]);
  const crashed = await play(TWO, { kind: "crash", ...DURING, node: "n0" });
  const { invokedAt, incarnation } = crashed.history[0]!;
  assertEquals([Math.round(invokedAt), incarnation], [501, 2]);
});

Deno.test("script: clock faults end, and outlast a restart", async () => {
  const { history } = await play(
    [[10, 0], [200, 0], [1000, 0]],
    { kind: "drift", ...DURING, node: "n0", rate: 2 },
    { kind: "wall-clock", at: 0, until: 20, node: "n0", byMs: -7 },
    { kind: "crash", at: 50, until: 60, node: "n0" },
  );
  assertEquals(history.map(({ result }) => result), [[2, -7], [2, 0], [1, 0]]);
});

Deno.test("cut: the nodes that are left get the first ids, with their clients and faults", () => {
  const drops = { n0: ["n2"], n1: ["n2"], n2: ["n0", "n1"] };
  const run = runOf(
    [[1, 0], [2, 1], [3, 5]],
    [
      { kind: "partition", ...DURING, shape: "links", drops },
      { kind: "pause", ...DURING, node: "n0" },
      { kind: "crash", ...DURING, node: "n2" },
    ],
  );
  const { nodeIds, concurrency, script } = cutRun(run, { nodes: [1, 2] });
  assertEquals([nodeIds, concurrency], [["n0", "n1"], 4]);
  assertEquals(script.requests.map(({ client }) => client), [0, 3]);
  assertEquals(script.faults, [
    {
      kind: "partition",
      ...DURING,
      shape: "links",
      drops: { n0: ["n1"], n1: ["n0"] },
    },
    { kind: "crash", ...DURING, node: "n1" },
  ]);
});

Deno.test("cut: waits get shorter, and events keep their order", () => {
  const run = runOf(
    [[100, 0], [103, 0], [900, 0]],
    [{ kind: "pause", at: 50, until: 800, node: "n0" }],
  );
  const { script, timeLimitMs } = cutRun(run, {
    maxGapMs: 10,
    maxFaultMs: 100,
  });
  assertEquals(script.requests.map(({ atMs }) => atMs), [20, 23, 133]);
  assertEquals(script.faults.map(({ at, until }) => [at, until]), [[10, 123]]);
  assertEquals(timeLimitMs, 134);
});

Deno.test("draw: seeds vary the pace, the clients and the faults, within the test's limits", () => {
  const fixed = {
    requests: undefined,
    concurrency: undefined,
    keyCount: undefined,
  };
  const space = { test: testOf("6c"), faults: SCRIPT_FAULTS, fixed };
  const runs = Array.from({ length: 60 }, (_, seed) => drawRun(space, seed));
  const countOf = (values: unknown[]) => new Set(values).size;
  assertEquals(countOf(runs.map(({ pace }) => JSON.stringify(pace))), 8);
  assertEquals(countOf(runs.map(({ concurrency }) => concurrency)), 4);
  const faults = runs.flatMap(({ script }) => script.faults);
  assertEquals(countOf(faults.map(({ kind }) => kind)), SCRIPT_FAULTS.length);
  assert(faults.every(({ at, until }) => at <= until && until <= 20_000));
  assert(faults.every((one) => one.kind !== "wall-clock" || one.byMs <= 0));
  assertEquals(runs[0]!.availability, undefined); // crashes fail requests
  assertEquals(drawRun({ ...space, faults: [] }, 0).availability, 1);
});

Deno.test("the seed gives each process its own start, before the first init", async () => {
  const startsOf = async (seed: number): Promise<number[]> => {
    const starts: number[] = [];
    const machine = fakeMachine((node) => {
      starts.push(machine.time.nowUs());
      const { print } = node;
      node.print = (message) => {
        assertEquals(starts.length, 25);
        print(message);
      };
      return () => ({});
    });
    const test = testOf("-w unique-ids --node-count 25");
    const script = { requests: [], faults: [] };
    const run = { ...test, seed, script, timeLimitMs: 100 };
    await playRun(run, { strict: false }, machine);
    return starts;
  };
  const starts = await startsOf(1);
  const spreadMs = (starts.at(-1)! - starts[0]!) / 1000;
  assert(spreadMs > 150 && spreadMs < 250, `${spreadMs} ms`);
  assertEquals(new Set(starts).size, 25);
  assertEquals(await startsOf(1), starts);
  assert((await startsOf(2))[0] !== starts[0]);
});

Deno.test("nodes get init at different times, and their peers' messages after their reply", async () => {
  const inits: number[] = [];
  const greetedAfterUs: number[] = [];
  const machine = fakeMachine((node) => {
    const { onLine } = node.options;
    let initUs = 0;
    node.options.onLine = (line) => {
      onLine(line);
      if (!line.includes("init_ok")) return;
      inits.push(initUs = machine.time.nowUs());
      for (const peer of node.peers) node.call(peer, { type: "hello" });
    };
    return () => (greetedAfterUs.push(machine.time.nowUs() - initUs), {});
  });
  const run = { ...cutRun(runOf([], []), {}), timeLimitMs: 100 };
  await playRun(run, { strict: false }, machine);
  assertEquals(new Set(inits).size, 3);
  assertEquals(greetedAfterUs.map((us) => us > 0), Array(6).fill(true));
});
