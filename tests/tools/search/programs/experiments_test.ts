/** The experiments that find a thread switch, on a made-up program. */
import { assert, assertEquals } from "@std/assert";
import {
  keyOfPlace,
  type LockPlace,
} from "../../../../lib/tools/process/lock_experiment.ts";
import type { ThreadError } from "../../../../lib/tools/runner/log_errors.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import {
  drawRun,
  type ScriptedRun,
} from "../../../../lib/tools/search/programs/draw_run.ts";
import {
  Experiments,
  type Variant,
} from "../../../../lib/tools/search/programs/experiments.ts";
import { findSwitch } from "../../../../lib/tools/search/programs/find_switch.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { resultOf } from "../../../support/runner/records.ts";
import { FAILS, playedOf, spaceOf } from "../made_up_runs.ts";

const WHOLE = drawRun(spaceOf("3b", [], 2), 3);
type Experiment = ScriptedRun & Required<Pick<ScriptedRun, "experiment">>;

/** Five locks, one more than a run can watch. The lock with site 0 is in line 10. */
const PLACES: LockPlace[] = [0, 1, 2, 3, 4].map((site) => (
  {
    file: "a",
    site,
    stack: [site],
    frame: { name: "f", file: "a.go", line: 10 + site },
  }
));

function experimentsOn(
  fails: (run: Experiment) => boolean,
  places = PLACES,
  failing: Partial<TestResult> = {},
) {
  const runs: Experiment[] = [];
  const original = playedOf({ ...FAILS, ...failing });
  const experiments = new Experiments(WHOLE, original, (scripted) => {
    const run = scripted as Experiment;
    runs.push(run);
    const { sites, action, node } = run.experiment;
    const reached = places.filter(({ site }) => sites.includes(site));
    const waiting = action
      ? ["n0", "n1"].filter((id) => id === (node ?? id))
      : [];
    return Promise.resolve({
      result: resultOf({ startUs: 1000, ...fails(run) ? FAILS : {} }),
      logs: [],
      suspects: [],
      record: {
        siteCount: places.length,
        places: new Map(reached.map((place) => [keyOfPlace(place), place])),
        waits: waiting.map((node) => ({ node, fromMs: 3, untilMs: 4.5 })),
      },
    });
  });
  const find = async () =>
    (await findSwitch(
      original,
      experiments,
      () => Promise.resolve("with-lines"),
    ))?.result.threadSwitch;
  return { original, experiments, runs, find };
}

/** Whether a run holds threads of n1 up at one of some sites. */
const holdsAt =
  (...sites: number[]) =>
  ({ experiment: { action, place, node = "n1" } }: Experiment) =>
    action === "hold" && node === "n1" && place !== undefined &&
    sites.includes(place.site);

Deno.test("a switch has the line and the node at which holding a thread up makes the run fail", async () => {
  const { find, runs } = experimentsOn(holdsAt(4));
  assertEquals(await find(), {
    unit: "thread",
    place: {
      node: "n1",
      frames: [{ name: "f", file: "a.go", line: 14, code: undefined }],
      waits: [{ fromMs: 2, untilMs: 3.5 }],
    },
  });
  assertEquals(runs.map(({ bin }) => bin).indexOf("with-lines"), 13);
  assertEquals(
    runs.filter(({ experiment }) => experiment.action === "stall").length,
    8,
  );
  assertEquals(
    runs.filter(({ skipsStacks }) => !skipsStacks).map(({ experiment }) =>
      experiment.node
    ),
    ["n0", "n1"],
  );
});

Deno.test("the last of several sufficient locks is named, wherever the failing run has paused", async () => {
  const lineOf = async (places: LockPlace[]) =>
    (await experimentsOn(holdsAt(1, 2), places).find())?.place?.frames[0]?.line;
  assertEquals(await lineOf(PLACES), 12);
  for (const paused of PLACES) {
    const places = PLACES.map((one) => ({ ...one, isChosen: one === paused }));
    assertEquals(await lineOf(places), 12);
  }
});

Deno.test("a switch has no place if it needs several locks, or several nodes", async () => {
  const atSeveral = experimentsOn(({ experiment: { action, sites } }) =>
    action === "hold" && sites.length === 4
  );
  assertEquals(await atSeveral.find(), { unit: "thread" });
  assertEquals(
    atSeveral.runs.filter(({ experiment }) => experiment.place).length,
    150,
  );
  const inAll = experimentsOn((run) => holdsAt(0)(run) && !run.experiment.node);
  assertEquals(await inAll.find(), { unit: "thread" });
});

Deno.test("a failure needs no switch if it also comes with a slow network or a stalled node", async () => {
  const others = [
    (run: Experiment) => run.latency.meanMs > 0,
    (run: Experiment) =>
      run.latency.meanMs > 0 && run.experiment.place !== undefined,
    (run: Experiment) => run.experiment.action === "stall",
  ];
  for (const alsoFails of others) {
    assertEquals(
      await experimentsOn((run) => holdsAt(0)(run) || alsoFails(run)).find(),
      undefined,
    );
  }
});

Deno.test("a switch needs seven further failures, with at most 60 timings between them", async () => {
  const failsOnly = (count: number) =>
    experimentsOn((run) => holdsAt(0)(run) && count-- > 0);
  const { find, runs } = failsOnly(7);
  assertEquals(await find(), undefined);
  assertEquals(
    runs.filter(({ experiment }) => experiment.action === "stall").length,
    66,
  );
  assertEquals(await failsOnly(8).find(), { unit: "thread" });
});

Deno.test("a program without locks gets one experiment, and only pauses make up for locks that weren't found", async () => {
  const runCount = async (failing: Partial<TestResult>) => {
    const { find, runs } = experimentsOn(() => false, [], failing);
    assertEquals(await find(), undefined);
    return runs.length;
  };
  const node = {
    runtime: "",
    machine: "traced",
    detectsRaces: false,
    hasThreads: true,
    locks: "none-found",
  } as const;
  assertEquals(await runCount({ coverage: [node] }), 0);
  assertEquals(await runCount({ coverage: [node], hasPauses: true }), 1);
  assertEquals(
    await runCount({ coverage: [node, { ...node, locks: "stopped" }] }),
    1,
  );
  assertEquals(await runCount({ coverage: [{ ...node, machine: "wasm" }] }), 1);
});

async function runOf(
  variant: Partial<Variant>,
  failing: Partial<TestResult> = {},
) {
  const { experiments, runs } = experimentsOn(() => false, PLACES, failing);
  await experiments.play({ sites: [], timing: 0, ...variant });
  return runs[0]!;
}

Deno.test("the timings take turns between mean waits, but waits at all locks are short", async () => {
  const runs = await Promise.all(
    [0, 1, 2, 3, 4].map((timing) =>
      runOf({ timing, action: "hold", place: PLACES[0] })
    ),
  );
  assertEquals(runs.map(({ experiment }) => experiment.meanMs), [
    20,
    5,
    20,
    100,
    20,
  ]);
  assertEquals(new Set(runs.map(({ seed }) => seed)).size, 5);
  assert(runs.every(({ pace }) => pace?.interleaves));
  assertEquals((await runOf({ action: "hold" })).experiment.meanMs, 2);
});

Deno.test("an experiment can crowd the requests, reorder messages, and move the requests of a run with pauses", async () => {
  const { script, latency, timeLimitMs } = await runOf({
    isCrowded: true,
    hasSlowNetwork: true,
  });
  assertEquals(
    [
      script.requests.map(({ atMs }) => atMs),
      script.faults,
      latency,
      timeLimitMs,
    ],
    [[0, 0], [{ kind: "reordering", probability: 0.5, at: 0, until: 1001 }], {
      distribution: "exponential",
      meanMs: 20,
    }, 1001],
  );
  const waitOf = async (timing: number, hasPauses: boolean) =>
    (await runOf({ timing }, { hasPauses })).waitMs;
  assertEquals(
    [await waitOf(1, true), await waitOf(2, true), await waitOf(1, false)],
    [299, undefined, undefined],
  );
});

Deno.test("Go prints the stack at the place itself, and calls within its line are left out", async () => {
  const place = { file: "a", site: 0, stack: [0] };
  const goroutine = (
    ...lines: number[]
  ) => [
    "goroutine 1 [running]:",
    ...lines.flatMap((line) => ["main.f()", `\t/a.go:${line} +0x1`]),
  ];
  const logAt = (atMs: number, node: string, lines: string[]) =>
    lines.map((text) => ({ atMs, node, text }));
  const logs = [
    ...logAt(0.9, "n1", goroutine(1)),
    ...logAt(1, "n0", goroutine(2)),
    ...logAt(1, "n1", goroutine(5, 9, 5, 6, 7, 8)),
  ];
  const original = playedOf(FAILS);
  const experiments = new Experiments(
    WHOLE,
    original,
    (run) =>
      Promise.resolve({
        result: resultOf({
          startUs: 1000,
          ...holdsAt(0)(run as Experiment) ? FAILS : {},
        }),
        logs,
        suspects: [],
        record: {
          siteCount: 1,
          runtime: "Go",
          places: new Map([["", place]]),
          waits: [{ node: "n1", fromMs: 3, untilMs: 4 }],
        },
      }),
  );
  const found = (await findSwitch(original, experiments))?.result.threadSwitch;
  assertEquals(
    [found?.unit, found?.place?.frames.map(({ line }) => line)],
    ["goroutine", [5, 6, 7]],
  );
});

Deno.test("the controls cover crowded and spread requests, each on a fast and a slow network", async () => {
  const { find, runs } = experimentsOn(holdsAt(0));
  await find();
  const controls = runs.slice(1, 13).map(({ script, latency }) => [
    script.requests.every(({ atMs }) => atMs === 0),
    latency.meanMs > 0,
  ]);
  const turn = [[true, false], [false, false], [true, true], [false, true]];
  assertEquals(controls, [...turn, ...turn, ...turn]);
  assertEquals(runs.slice(0, 15).map(({ experiment }) => experiment.sites), [
    ...Array(13).fill([]),
    [0, 1, 2, 3],
    [4, 5, 6, 7],
  ]);
});

Deno.test("holds at random locks take turns between crowded and spread requests", async () => {
  const isRandom = ({ experiment: { action, place } }: Experiment) =>
    action === "hold" && !place;
  const { find, runs } = experimentsOn(isRandom);
  await find();
  const held = runs.filter(isRandom);
  assertEquals(
    held.map(({ script }) => script.requests.every(({ atMs }) => atMs === 0)),
    [true, false, true, false, true, false, true, false],
  );
  const sites = held.flatMap(({ experiment }) => experiment.sites);
  assertEquals([...new Set(sites)].sort(), [0, 1, 2, 3, 4]);
});

Deno.test("experiments end sooner if a dead thread's error already names a line", async () => {
  using clock = stopClock();
  const runsOutOfTime = async (failing: Partial<TestResult>) => {
    const fails = ({ experiment }: Experiment) => {
      clock.skip(500);
      return Boolean(experiment.action) && experiment.sites.includes(2);
    };
    const { original, experiments } = experimentsOn(fails, PLACES, failing);
    const shown = await findSwitch(original, experiments);
    return shown?.notes?.some((note) => note.includes("out of time")) ?? false;
  };
  const threadError: ThreadError = {
    node: "n0",
    atMs: 0,
    text: "KeyError",
    stack: [{ file: "a.py", line: 7 }],
    endsThread: true,
  };
  assertEquals(await runsOutOfTime({}), false);
  // An error that isn't tied to the failure may be harmless.
  assertEquals(await runsOutOfTime({ isShort: true, threadError }), false);
  assertEquals(
    await runsOutOfTime({
      isShort: true,
      threadError: { ...threadError, withholds: true },
      findings: [{
        check: "set",
        outcome: "fail",
        kind: "missing-values",
        text: "",
      }],
    }),
    true,
  );
});
