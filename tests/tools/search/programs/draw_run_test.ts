/** The runs of seeds, and their shrinking. A printed command must repeat its run after an update of Gyre. */
import { assert, assertEquals } from "@std/assert";
import { SCRIPT_FAULTS } from "../../../../lib/tools/runner/script.ts";
import type { Cut } from "../../../../lib/tools/search/engine.ts";
import {
  cutRun,
  listKeptParts,
} from "../../../../lib/tools/search/programs/cut_run.ts";
import {
  drawRun,
  type RunSpace,
  type ScriptedRun,
} from "../../../../lib/tools/search/programs/draw_run.ts";
import {
  cutFlags,
  listFaultKinds,
  withoutStaleNumbers,
} from "../../../../lib/tools/search/programs/engine.ts";
import {
  orderByDistance,
  type ProgramRun,
  shrinkRun,
} from "../../../../lib/tools/search/programs/shrink_run.ts";
import { createInputDelays } from "../../../../lib/tools/search/real_time/runs.ts";
import { shrinkAtOnce } from "../../../../lib/tools/search/real_time/shrink.ts";
import { fingerprint } from "../fingerprint.ts";
import { FAILS, playedOf, spaceOf } from "../made_up_runs.ts";

function drawnParts(
  {
    seed,
    pace,
    concurrency,
    keyCount,
    availability,
    maxStallMs,
    nodeIds,
    timeLimitMs,
    script,
  }: ScriptedRun,
) {
  return {
    seed,
    pace,
    concurrency,
    keyCount,
    availability,
    maxStallMs,
    nodeIds,
    timeLimitMs,
    script,
  };
}

function drawSeeds(space: RunSpace, count: number) {
  return Array.from({ length: count }, (_, seed) => drawRun(space, seed));
}

Deno.test("seeds keep their runs", () => {
  const fingerprintOf = (space: RunSpace, count: number) =>
    fingerprint(drawSeeds(space, count).map(drawnParts));
  assertEquals(fingerprintOf(spaceOf("3c", SCRIPT_FAULTS), 45), "18e936feaf85");
  assertEquals(
    fingerprintOf(spaceOf("6c --latency 5 --time-limit 2", ["partition"]), 12),
    "f3756bf7667f",
  );
  assertEquals(fingerprintOf(spaceOf("6c", ["crash"], 3), 3), "db9a07f67bc3");
});

Deno.test("cuts keep their runs", () => {
  const cuts: Cut[] = [
    { nodes: [1, 3, 4], timing: 1 },
    {
      requests: [1, 5],
      faults: [0, 2],
      maxGapMs: 10,
      maxFaultMs: 100,
      timing: 2,
    },
  ];
  const runs = drawSeeds(spaceOf("3c", SCRIPT_FAULTS, 10), 9);
  assertEquals(
    fingerprint(
      runs.flatMap((run) => cuts.map((cut) => drawnParts(cutRun(run, cut)))),
    ),
    "2252674f7a37",
  );
});

Deno.test("nodes stall only in crowded runs with several nodes that can be paused, and whose time isn't measured", () => {
  const stalls = (space: RunSpace, seed = 2) => {
    const { script, maxStallMs } = drawRun(space, seed);
    return [script.faults.length > 0, maxStallMs];
  };
  assertEquals(stalls(spaceOf("3b")), [true, 90]);
  assertEquals(stalls(spaceOf("3b"), 3), [false, undefined]);
  assertEquals(stalls({ ...spaceOf("3b"), lacksPauses: true }), [false, 90]);
  assertEquals(stalls(spaceOf("3a", ["partition"])), [false, 90]);
  assertEquals(stalls(spaceOf("--workload callbacks --node-count 2")), [
    false,
    undefined,
  ]);
});

Deno.test("in real time, inputs wait as if the node were busy, and in a crowded run some stall", () => {
  const holds = (seed: number) =>
    Array.from(
      { length: 100 },
      createInputDelays(drawRun(spaceOf("3b", [], 1), seed)),
    )
      .map(Math.round);
  assertEquals(fingerprint([holds(1), holds(2)]), "f9642887da2b");
});

const WHOLE = drawRun(spaceOf("3c", SCRIPT_FAULTS, 20), 3);

Deno.test("a cut's flags leave out the requests and faults whose nodes are gone", () => {
  const all = [...Array(20).keys()];
  assertEquals(
    cutFlags(
      withoutStaleNumbers(WHOLE, {
        nodes: [0],
        requests: all,
        faults: all,
        maxGapMs: 0,
      }),
    ),
    {
      "only-nodes": "0",
      "only-ops": "10",
      "only-faults": "1,3-4,7,9",
      "max-gap": "0",
      "max-fault": undefined,
      wait: undefined,
      timing: undefined,
    },
  );
  assertEquals(withoutStaleNumbers(WHOLE, {}), {
    requests: undefined,
    faults: undefined,
  });
  assertEquals(
    listFaultKinds({ ...WHOLE, nemesis: ["kill", "partition"] }, ["loss"]),
    ["partition", "loss", "crash"],
  );
});

Deno.test("suspects come first, and then the requests that are closest to one", () => {
  const requests = [0, 10, 11, 50, 52].map((atMs) => ({
    atMs,
    client: 0,
    seed: 0,
  }));
  assertEquals(
    orderByDistance({ ...WHOLE, script: { requests, faults: [] } }, [4, 1]),
    [1, 4, 2, 3, 0],
  );
});

/** Returns a run that fails as long as it has some requests and its first fault. It records the cuts that are tried. */
function failingWith(needed: number[], changes: Partial<ProgramRun> = {}) {
  const tried: Cut[] = [];
  const play = (cut: Cut): ProgramRun | undefined => {
    const { requests, faults } = listKeptParts(WHOLE, cut);
    const suspects = needed.map((number) => requests.indexOf(number));
    if (suspects.includes(-1) || !faults.includes(0)) return undefined;
    return {
      ...playedOf(FAILS),
      logs: [],
      cut,
      suspects: suspects.slice(0, 2),
      ...changes,
    };
  };
  const run = (cut: Cut) => (tried.push(cut), Promise.resolve(play(cut)));
  return {
    first: play({})!,
    tried,
    context: { run, attempt: run, isOver: () => false, onAttempt() {} },
  };
}

Deno.test("shrinking tries the same cuts on every machine, and finds the requests that a failure needs", async () => {
  const fingerprints = [];
  for (
    const [needed, isSlow] of [
      [[4], false],
      [[4, 15], true],
      [[2, 4, 15, 18], false],
    ] as const
  ) {
    const { first, tried, context } = failingWith([...needed], { isSlow });
    const { requests, faults } = listKeptParts(
      WHOLE,
      (await shrinkRun(WHOLE, first, context)).cut,
    );
    assertEquals([requests, faults], [[...needed], [0]]);
    fingerprints.push([tried.length, fingerprint(tried)]);
  }
  assertEquals(fingerprints, [
    [17, "ea1119f6461b"],
    [18, "319e58a18a86"],
    [157, "bf1ec3bc43d7"],
  ]);
});

Deno.test("shrinking tries the suspects with new timings only if there are several, as in a race", async () => {
  const triesNewTiming = async (needed: number[]) => {
    const { first } = failingWith(needed);
    const tried: Cut[] = [];
    await shrinkRun(WHOLE, first, {
      run: (cut) => (tried.push(cut), Promise.resolve(undefined)),
      // The removal of nodes is the step after the suspects.
      isOver: () => tried.some(({ nodes }) => nodes),
      onAttempt() {},
    });
    return tried.some(({ timing }) => timing !== undefined);
  };
  assertEquals(await triesNewTiming([4]), false);
  assertEquals(await triesNewTiming([4, 15]), true);
});

Deno.test("shrinking in real time draws its cuts from the seed, and keeps the smallest failure", async () => {
  const { first, tried, context } = failingWith([4]);
  const { cut } = await shrinkAtOnce(WHOLE, first, context);
  assertEquals(
    [cut, tried.length, fingerprint(tried)],
    [
      {
        waitMs: undefined,
        requests: [4],
        nodes: [1, 2],
        faults: [0],
        maxGapMs: 0,
      },
      319,
      "6c70b236be87",
    ],
  );
});

Deno.test("shrinking keeps all nodes for the workload of a file, whose check may rely on them", async () => {
  const workloadFile = { path: "own.ts", name: "own.ts", url: "" };
  for (const shrink of [shrinkRun, shrinkAtOnce]) {
    const { first, tried, context } = failingWith([4]);
    await shrink({ ...WHOLE, workloadFile }, first, context);
    const counts = tried.map((cut) => listKeptParts(WHOLE, cut).nodes.length);
    assertEquals(new Set(counts), new Set([WHOLE.nodeIds.length]));
  }
});

Deno.test("no cut is tried once the time is over", async () => {
  const { first, tried, context } = failingWith([4]);
  for (const shrink of [shrinkRun, shrinkAtOnce]) {
    await shrink(WHOLE, first, {
      ...context,
      isOver: () => true,
    });
  }
  assertEquals(tried, []);
});

Deno.test("runs: every other seed of the callback exercise aims at the reaper, with input at any moment", () => {
  const exercise = spaceOf("-w callbacks");
  const runs = [7, 8, 9, 10].map((seed) => drawRun(exercise, seed));
  assertEquals(runs.map(({ aimsAtReaper }) => aimsAtReaper), [
    undefined,
    true,
    undefined,
    true,
  ]);
  const times = runs[1]!.script.requests.map(({ atMs }) => atMs);
  const gaps = times.slice(1).map((ms, i) => ms - times[i]!);
  assert(times.at(-1)! > 3500 && Math.max(...gaps) < 200);
  assertEquals(drawRun(spaceOf("3c"), 8).aimsAtReaper, undefined);
});
