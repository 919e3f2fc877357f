/** The choice of seeds, and of the run to show. */
import { assertEquals, assertRejects } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import { findBrokenRule } from "../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import type { Engine } from "../../../lib/tools/search/engine.ts";
import { rangesText } from "../../../lib/tools/search/ranges_text.ts";
import type { SearchPlan } from "../../../lib/tools/search/plan.ts";
import {
  mayBeTooEarly,
  warmUp,
} from "../../../lib/tools/search/programs/warm_up.ts";
import { Seeds } from "../../../lib/tools/search/seeds.ts";
import { Successes } from "../../../lib/tools/search/successes.ts";
import { WorkerError } from "../../../lib/tools/search/watched_worker.ts";
import { playScript, type RaftScript } from "../../support/explain/raft_run.ts";
import {
  historyOf,
  optionsOf,
  REFUSED,
  resultOf,
  times,
} from "../../support/runner/records.ts";
import {
  engineOf,
  FAILS,
  PASSES,
  planOf,
  playedOf,
  RACES,
  spaceOf,
  UNKNOWN,
} from "./made_up_runs.ts";

async function run(engine: Engine, plan: Partial<SearchPlan> = {}) {
  const seeds = new Seeds(planOf(plan), engine);
  return Object.assign(seeds, { shown: (await seeds.run(1, () => {}))?.seed });
}

/** Plays seeds from 1 with these results. */
async function search(
  results: Partial<TestResult>[],
  plan: Partial<SearchPlan> = {},
) {
  const engine = engineOf(({ seed }) => results[seed - 1]!);
  const { shown, passed, failed, onlyRaced } = await run(engine, {
    seeds: results.length,
    ...plan,
  });
  return { shown, passed, failed, onlyRaced };
}

Deno.test("a search shows its last seed, or ends at a broken check, but goes on after a data race", async () => {
  assertEquals(await search([PASSES, PASSES]), {
    shown: 2,
    passed: 2,
    failed: [],
    onlyRaced: 0,
  });
  assertEquals(await search([RACES, RACES, PASSES]), {
    shown: 1,
    passed: 1,
    failed: [1, 2],
    onlyRaced: 2,
  });
  assertEquals(await search([RACES, FAILS, PASSES]), {
    shown: 2,
    passed: 0,
    failed: [1, 2],
    onlyRaced: 1,
  });
  assertEquals((await search([RACES, UNKNOWN])).shown, 1);
});

Deno.test("among all seeds, the lowest failure beats a missing verdict, and only a run that ends early stops them", async () => {
  const results = [UNKNOWN, FAILS, { ...FAILS, failure: "a flood" }, PASSES];
  assertEquals(await search(results, { playsAll: true }), {
    shown: 2,
    passed: 0,
    failed: [1, 2, 3],
    onlyRaced: 0,
  });
});

Deno.test("seeds follow their step, and the first one runs even without time", async () => {
  const engine = engineOf(() => PASSES);
  await run(engine, { firstSeed: 2, step: 3, seeds: 2 });
  const { requests } = await run(engine, { firstSeed: 9, maxMs: 0 });
  assertEquals(
    [engine.trials.map(({ seed }) => seed), requests],
    [[2, 5, 9], {
      sent: 1,
      ok: 1,
    }],
  );
});

const REFUSED_FIRST = { history: historyOf(REFUSED, {}) };

/** Returns the seed and the wait of each run, if the nodes refuse their first request. */
async function listWaits(plan: Partial<SearchPlan>, isRealTime = false) {
  let warmUps = 0;
  const warmUp = () => (warmUps++,
    Promise.resolve({
      waitMs: 2000,
      succeeded: [],
      periodMs: 0,
      hasPeerMessages: false,
    }));
  const engine = engineOf(() => REFUSED_FIRST, { warmUp, isRealTime });
  await run(engine, plan);
  assertEquals(warmUps, 1);
  return engine.trials.map(({ seed, cut }) => [seed, cut.waitMs]);
}

Deno.test("after a refused start, a seed plays again with a wait, in a search as it does alone", async () => {
  const alone = (firstSeed: number) => listWaits({ firstSeed, seeds: 1 });
  assertEquals(await alone(10), [[10, undefined], [10, 2000]]);
  assertEquals(
    await listWaits({ firstSeed: 9, seeds: 3 }),
    [...await alone(9), ...await alone(10), ...await alone(11)],
  );
});

Deno.test("in real time, later seeds wait at once until the nodes serve, except for every tenth", async () => {
  assertEquals(await listWaits({ firstSeed: 10, step: 5, seeds: 3 }, true), [
    [10, undefined],
    [10, 2000],
    [15, 2000],
    [20, undefined],
  ]);
});

Deno.test("a warm-up that fails becomes a hint", async () => {
  const warmUp = () =>
    Promise.resolve({
      waitMs: 0,
      succeeded: [],
      periodMs: 0,
      hasPeerMessages: false,
      failure: "a crash",
    });
  const { hints } = await run(engineOf(() => REFUSED_FIRST, { warmUp }));
  assertEquals(
    [...hints.values()],
    [{
      seed: 1,
      text:
        "requests were refused, and a further run without faults then failed: a crash",
    }],
  );
});

Deno.test("the broken rules of Raft share one hint, from the lowest seed", async () => {
  const broken = (script: RaftScript) => ({
    ...PASSES,
    brokenRule: findBrokenRule(playScript(script).table()),
  });
  const results = [
    PASSES,
    broken((run) => run.elect("n0", "n1", 1).lead("n2", 1)),
    broken((run) => run.commitAtN0().elect("n2", "n1", 2)),
  ];
  const engine = engineOf(({ seed }) => results[seed - 1]!);
  const { hints, hasMistake, passed } = await run(engine, { seeds: 3 });
  assertEquals([...hints.values()].map(({ seed }) => seed), [2]);
  assertEquals({ hasMistake, passed }, { hasMistake: false, passed: 3 });
});

Deno.test("a worker's error names its seed if the node caused it, and there are several seeds", async () => {
  const messageOf = async (kind: WorkerError["kind"], seeds: number) => {
    const engine = engineOf(() => PASSES, {
      play: () => Promise.reject(new WorkerError(kind, "a")),
    });
    return (await assertRejects(() => run(engine, { seeds }), WorkerError))
      .message;
  };
  assertEquals(
    [await messageOf("stalled", 2), await messageOf("forbidden", 2)],
    ["seed 1: a", "seed 1: a"],
  );
  assertEquals(
    [await messageOf("stalled", 1), await messageOf("usage", 2)],
    ["a", "a"],
  );
});

/** Returns the hopeless type and the number of control seeds, if each run has this history. */
async function control(
  entries: Partial<HistoryEntry>[],
  changes: Partial<TestResult> = {},
  succeeded: string[] = [],
) {
  const played = playedOf({ history: historyOf(...entries), ...changes });
  let runs = 0;
  const successes = new Successes({
    width: 1,
    warmUp: () => Promise.resolve(succeeded),
    play: () => (runs++, Promise.resolve(played)),
  });
  await successes.findHopeless(played);
  return [await successes.findHopeless(played), runs];
}
const NO_KEY = { status: "fail", code: 20 } as const;

Deno.test("a refused type is hopeless after 40 control seeds or 300 requests, unless the warm-up succeeds", async () => {
  assertEquals(await control([{ f: "add" }, REFUSED]), ["read", 40]);
  assertEquals(await control(times(100, REFUSED)), ["read", 3]);
  assertEquals(await control([REFUSED], {}, ["read"]), [undefined, 0]);
  assertEquals(await control([REFUSED], { failure: "a crash" }), [
    undefined,
    1,
  ]);
});

Deno.test("a type with proper answers is hopeless only after 100 of them, and after the refused types", async () => {
  assertEquals(await control(times(99, NO_KEY), { failure: "a crash" }), [
    undefined,
    1,
  ]);
  assertEquals(await control(times(100, NO_KEY), { failure: "a crash" }), [
    "read",
    1,
  ]);
  assertEquals(
    await control([...times(3, NO_KEY), { ...REFUSED, f: "write" }]),
    ["write", 40],
  );
});

async function warmUpWith(...results: Partial<TestResult>[]) {
  const runs: unknown[] = [];
  const measured = await warmUp(
    spaceOf("3b"),
    ({ concurrency, timeLimitMs, script: { requests } }) => {
      const result = resultOf(results[runs.length]);
      runs.push([concurrency, timeLimitMs, requests.length, requests.at(-1)]);
      return Promise.resolve({ result, logs: [], suspects: [] });
    },
  );
  return { measured, runs };
}

Deno.test("a warm-up asks for longer until each type is served, and doubles that time", async () => {
  const add = { f: "add", invokedAt: 9000 };
  const refused = {
    history: historyOf({ f: "add" }, REFUSED, { final: true }),
  };
  const served = {
    history: historyOf(REFUSED, { ...NO_KEY, invokedAt: 1100 }, add),
  };
  assertEquals(await warmUpWith(refused, refused, served), {
    measured: {
      waitMs: 3000,
      succeeded: ["add"],
      periodMs: 9000,
      hasPeerMessages: false,
    },
    runs: [
      [40, 300, 30, { atMs: 290, client: 29, seed: 29 }],
      [40, 8000, 120, {
        atMs: 7933.333333333333,
        client: 39,
        seed: 119,
      }],
      [40, 32000, 120, { atMs: 31733.333333333332, client: 39, seed: 119 }],
    ],
  });
  assertEquals((await warmUpWith(served)).runs.length, 1);
  assertEquals(
    (await warmUpWith(refused, { failure: "a crash" })).measured,
    {
      waitMs: 0,
      succeeded: ["add"],
      periodMs: 0,
      hasPeerMessages: false,
      failure: "a crash",
    },
  );
  assertEquals(
    [refused.history, historyOf(NO_KEY, REFUSED)].map(mayBeTooEarly),
    [true, false],
  );
});

Deno.test("a seed without a write is counted, unless it is only a part of a run", async () => {
  const read = [["r", 1, null]];
  const played = playedOf(
    { history: historyOf({ f: "txn", value: read, result: read }) },
    { options: optionsOf("6a") },
  );
  const engine = engineOf(() => PASSES, {
    play: () => Promise.resolve(played),
  });
  assertEquals((await run(engine)).withoutWrites, 5);
  assertEquals(
    (await run(engine, { cut: { requests: [0] } })).withoutWrites,
    0,
  );
  assertEquals((await run(engine, { cut: { nodes: [0] } })).withoutWrites, 0);
});

Deno.test("consecutive numbers become ranges", () => {
  assertEquals([[], [0, 1, 2, 4, 6, 7]].map(rangesText), ["none", "0-2,4,6-7"]);
});
