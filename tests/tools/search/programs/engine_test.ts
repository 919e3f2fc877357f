/** The engine for programs in virtual time, with made-up runs. */
import { assert, assertEquals, assertRejects } from "@std/assert";
import { WorkloadError } from "../../../../lib/tools/modules/workload_error.ts";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import { Dropped, unlessDropped } from "../../../../lib/tools/search/engine.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { ProgramEngine } from "../../../../lib/tools/search/programs/engine.ts";
import { LIVE } from "../../../../lib/tools/search/programs/live_run.ts";
import { replaced } from "../../../support/replaced.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import {
  historyOf,
  REFUSED,
  resultOf,
} from "../../../support/runner/records.ts";
import { FAILS, failWithLeader, PASSES, spaceOf } from "../made_up_runs.ts";

const TRIAL = { seed: 3, cut: {}, demands: { strict: false } };
const LIMITS = {
  maxMs: Infinity,
  signal: new AbortController().signal,
  onAttempt() {},
};

function engineWith(
  resultFor: (run: ScriptedRun) => Partial<TestResult>,
  space = spaceOf("1", [], 4),
) {
  const runs: ScriptedRun[] = [];
  const engine = new ProgramEngine(space, async (run) => {
    runs.push(run);
    await undefined;
    return { result: resultOf(resultFor(run)), logs: [], suspects: [] };
  });
  return { engine, runs };
}

/** Lets a test fire the intervals that are set. */
function manualIntervals() {
  const active = new Set<() => void>();
  const undo = replaced(globalThis, {
    setInterval: (fn: () => void) => (active.add(fn), fn),
    clearInterval: (fn: () => void) => active.delete(fn),
  } as unknown as Partial<typeof globalThis>);
  return Object.assign(undo, {
    active,
    fire: () => active.forEach((fn) => fn()),
  });
}

Deno.test("a run is slow after 10 s, and shows its progress until it ends", async () => {
  for (const [ms, isSlow] of [[10_000, false], [10_001, true]] as const) {
    using clock = stopClock();
    const { engine, runs } = engineWith(() => PASSES);
    const playing = engine.play(TRIAL);
    await undefined; // the engine draws the run first
    runs[0]!.live![LIVE.nowMs] = 70;
    runs[0]!.live![LIVE.messages] = 9;
    clock.skip(ms);
    assertEquals(
      engine.slowRun(),
      isSlow ? { seed: 3, nowMs: 70, messages: 9 } : undefined,
    );
    assertEquals((await playing).isSlow, isSlow);
    assertEquals(engine.slowRun(), undefined);
  }
});

Deno.test("a started run is dropped once it is no longer wanted, and leaves no timer", async () => {
  using intervals = manualIntervals();
  const { engine } = engineWith(() => (intervals.fire(), PASSES));
  assertEquals((await engine.play(TRIAL)).seed, 3);
  assertEquals((await engine.play(TRIAL, (started) => started)).seed, 3);
  await assertRejects(() => engine.play(TRIAL, () => false), Dropped);
  assertEquals(intervals.active.size, 0);
});

Deno.test("only a dropped run is forgiven", async () => {
  assertEquals(await unlessDropped(Promise.reject(new Dropped())), undefined);
  await assertRejects(
    () => unlessDropped(Promise.reject(new Error("broken"))),
    Error,
    "broken",
  );
});

const STUCK = { ...FAILS, stacks: [{} as never] };

Deno.test("attempts to shrink skip stacks, so the smallest run of a stuck node is played once more", async () => {
  for (const [failure, fullRuns] of [[FAILS, 1], [STUCK, 2]] as const) {
    const { engine, runs } = engineWith(({ skipsStacks }) =>
      skipsStacks ? FAILS : failure
    );
    const sizes: string[] = [];
    const { small, isCutShort } = await engine.shrink(
      await engine.play(TRIAL),
      { ...LIMITS, onAttempt: (size) => sizes.push(size) },
    );
    assertEquals(runs.filter((run) => !run.skipsStacks).length, fullRuns);
    assertEquals(
      [small.result, isCutShort, sizes.at(-1)],
      [resultOf(failure), false, "1 node, 1 request, no faults"],
    );
  }
});

Deno.test("a run without a success shrinks, but keeps each way in which its requests failed", async () => {
  const countRequests = async (changes: Partial<TestResult>) => {
    const { engine } = engineWith((run) => ({
      ...failWithLeader(run),
      ...changes,
    }));
    const { small } = await engine.shrink(await engine.play(TRIAL), LIMITS);
    return small.options.script?.requests.length;
  };
  assertEquals(await countRequests({}), 2);
  // The refusals don't matter to a wrong value.
  assertEquals(await countRequests(FAILS), 1);
});

Deno.test("a run that can't be shrunk isn't played again for its stacks", async () => {
  const { engine, runs } = engineWith((run) =>
    run.skipsStacks ? PASSES : STUCK
  );
  await engine.shrink(await engine.play(TRIAL), LIMITS);
  assertEquals(runs.filter((run) => !run.skipsStacks).length, 1);
});

Deno.test("the time limit drops attempts to shrink, but not the last run for the stacks", async () => {
  using clock = stopClock();
  using intervals = manualIntervals();
  const { engine, runs } = engineWith(({ skipsStacks }) => {
    if (runs.length > 3) clock.skip(100);
    intervals.fire();
    return skipsStacks ? FAILS : STUCK;
  }, spaceOf("1", [], 20));
  const { small, isCutShort } = await engine.shrink(await engine.play(TRIAL), {
    ...LIMITS,
    maxMs: 100,
  });
  const dropped = runs.map(({ live }) => live![LIVE.isDropped]);
  assertEquals(
    [dropped.slice(-2), small.result, isCutShort],
    [[1, 0], resultOf(STUCK), true],
  );
});

Deno.test("an error ends the shrinking, unless an interruption has caused it", async () => {
  const shrink = async (isInterrupted: boolean) => {
    const controller = new AbortController();
    const { engine } = engineWith(({ skipsStacks }) => {
      if (!skipsStacks) return FAILS;
      if (isInterrupted) controller.abort();
      throw new Error("broken");
    });
    const { signal } = controller;
    return engine.shrink(await engine.play(TRIAL), { ...LIMITS, signal });
  };
  await assertRejects(() => shrink(false), Error, "broken");
  assertEquals((await shrink(true)).small.options.script?.requests.length, 4);
});

Deno.test("no experiment starts after an interruption", async () => {
  const { engine, runs } = engineWith(() => FAILS);
  const failing = await engine.play(TRIAL);
  const signal = AbortSignal.abort(new Error("stopped"));
  await assertRejects(
    () => engine.findSwitch(failing, signal),
    Error,
    "stopped",
  );
  assertEquals(runs.length, 1);
});

Deno.test("runs within a challenge have only its clients and its faults", async () => {
  const space = spaceOf("3c", ["crash"], 5);
  const { engine, runs } = engineWith(() => PASSES, space);
  const within = engine.withinChallenge();
  for (const seed of [1, 3, 4]) await within.play({ ...TRIAL, seed });
  const kinds = runs.flatMap(({ script }) => script.faults.map((f) => f.kind));
  assertEquals([...new Set(kinds)], ["partition"]);
  for (const { concurrency, script } of runs) {
    assertEquals(
      [concurrency, script.requests.length],
      [space.test.concurrency, 5],
    );
  }
});

Deno.test("a warm-up spreads its requests evenly over eight clients per node, without faults, resends or recovery", async () => {
  const history = historyOf(REFUSED);
  const { engine, runs } = engineWith(() => ({ history }), spaceOf("2"));
  assertEquals(await engine.warmUp(), {
    waitMs: 0,
    succeeded: [],
    periodMs: 0,
    hasPeerMessages: false,
  });
  assertEquals(
    runs.map(({ timeLimitMs, script }) => [
      timeLimitMs,
      script.requests.length,
      script.requests[27],
      script.faults,
    ]),
    [
      [300, 30, { atMs: 270, client: 3, seed: 27 }, []],
      [8000, 120, { atMs: 1800, client: 3, seed: 27 }, []],
      [32_000, 120, { atMs: 7200, client: 3, seed: 27 }, []],
    ],
  );
  for (const run of runs) {
    assert(run.isShort && run.skipsStacks && !run.resends);
    assertEquals(
      [run.seed, run.pace, run.recoveryMs],
      [0, {
        busyMs: 0.2,
        interleaves: false,
      }, 0],
    );
  }
});

Deno.test("a warm-up ignores final reads, and ends after wrong output", async () => {
  const { engine, runs } = engineWith(() => ({
    history: historyOf({ ...REFUSED, invokedAt: 5 }, { final: true }),
    rejections: [{}] as unknown as TestResult["rejections"],
  }));
  assertEquals(
    [await engine.warmUp(), runs.length],
    [{ waitMs: 0, succeeded: [], periodMs: 5, hasPeerMessages: false }, 1],
  );
});

Deno.test("a workload's error in a smaller run doesn't lose the failure", async () => {
  const { engine } = engineWith(({ script }) => {
    if (script.requests.length < 3) throw new WorkloadError("too short");
    return FAILS;
  });
  const { small } = await engine.shrink(await engine.play(TRIAL), LIMITS);
  assertEquals(small.cut.requests?.length, 3);
});
