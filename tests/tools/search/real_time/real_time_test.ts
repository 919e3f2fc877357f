/** The engine for real time, with made-up runs. */
import { assert, assertEquals } from "@std/assert";
import type { TestResult } from "../../../../lib/tools/runner/result.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { RealTimeEngine } from "../../../../lib/tools/search/real_time/engine.ts";
import type { Runs } from "../../../../lib/tools/search/real_time/runs.ts";
import { historyOf, resultOf } from "../../../support/runner/records.ts";
import {
  FAILS,
  failWithLeader,
  PASSES,
  raceAt,
  spaceOf,
} from "../made_up_runs.ts";

const TRIAL = { seed: 3, cut: {}, demands: { strict: false } };
const LIMITS = {
  maxMs: Infinity,
  signal: new AbortController().signal,
  onAttempt() {},
};
/** A failure on a busy machine. */
const DELAYED = { ...FAILS, longestLagMs: 100 };

function engineWith(
  resultFor: (count: number, run: ScriptedRun) => Partial<TestResult>,
  line = "1",
) {
  /** The limit on nodes during each run. */
  const limits: number[] = [];
  const runs = {
    nodes: 60,
    maxNodes: 100,
    play: (run: ScriptedRun) =>
      Promise.resolve({
        result: resultOf(resultFor(limits.push(runs.maxNodes), run)),
        logs: [],
        suspects: [],
      }),
  };
  return {
    engine: new RealTimeEngine(spaceOf(line, [], 4), runs as unknown as Runs),
    runs,
    limits,
  };
}

Deno.test("a delayed failure is repeated 3 to 10 times, with at most 20 nodes at once", async () => {
  for (const [line, repeats] of [["1", 10], ["3b", 4], ["3d", 3]] as const) {
    const { engine, runs, limits } = engineWith(
      (count) => count <= 2 ? DELAYED : PASSES,
      line,
    );
    const played = await engine.play(TRIAL);
    assertEquals(
      [played.repeats, played.options.pace],
      [{
        failed: 1,
        of: repeats,
      }, undefined],
    );
    assertEquals(
      [limits, runs.maxNodes],
      [[100, ...Array(repeats).fill(20)], 100],
    );
  }
});

Deno.test("a delayed failure that doesn't come again halves the nodes, and only its data race counts", async () => {
  const { engine, runs } = engineWith((count) =>
    count === 1 ? DELAYED : PASSES
  );
  const { result, unconfirmed } = await engine.play(TRIAL);
  assertEquals(
    [result.outcome, unconfirmed?.outcome, runs.maxNodes],
    ["valid", "invalid", 30],
  );
  const racing = engineWith((count) =>
    count === 1 ? { ...DELAYED, races: [raceAt(1)] } : PASSES
  );
  assertEquals(
    (await racing.engine.play(TRIAL)).result.findings.map(({ kind }) => kind),
    ["data-race"],
  );
});

Deno.test("attempts to shrink skip stacks and wait briefly, and the smallest run is repeated in full", async () => {
  const kinds = new Set<string>();
  const { engine } = engineWith((
    _,
    { skipsStacks, patienceMs },
  ) => (kinds.add(`${skipsStacks} ${patienceMs}`), FAILS));
  const sizes: string[] = [];
  const { small, isCutShort } = await engine.shrink(await engine.play(TRIAL), {
    ...LIMITS,
    onAttempt: (size) => sizes.push(size),
  });
  assertEquals([...kinds], ["undefined undefined", "true 2000"]);
  assertEquals(
    [small.repeats, isCutShort, sizes.at(-1)],
    [{ failed: 10, of: 10 }, false, "1 node, 1 request, no faults"],
  );
});

Deno.test("a run without a success keeps each way in which its requests failed", async () => {
  const { engine } = engineWith((_, run) => failWithLeader(run));
  const demands = { strict: false, mustSucceed: "read" };
  const found = await engine.play({ ...TRIAL, demands });
  const { small } = await engine.shrink(found, LIMITS);
  assertEquals(small.options.script?.requests.length, 2);
});

Deno.test("shrinking ends without time or after an interruption, and drops a smaller run that only a delay made fail", async () => {
  const { engine } = engineWith((count, { skipsStacks }) =>
    count === 1 ? FAILS : skipsStacks ? DELAYED : PASSES
  );
  const found = await engine.play(TRIAL);
  assert((await engine.shrink(found, LIMITS)).small === found);
  for (const limit of [{ maxMs: 0 }, { signal: AbortSignal.abort() }]) {
    const { small, isCutShort } = await engine.shrink(found, {
      ...LIMITS,
      ...limit,
    });
    assertEquals(
      [small.options.script?.requests.length, isCutShort],
      [4, true],
    );
  }
});

Deno.test("only a run with paused threads gets experiments", async () => {
  for (const hasPauses of [false, true]) {
    const { engine, limits } = engineWith(() => ({ ...FAILS, hasPauses }));
    assertEquals(await engine.findSwitch(await engine.play(TRIAL)), undefined);
    assertEquals(limits.length, hasPauses ? 2 : 1);
  }
});

Deno.test("a warm-up runs in real time, too, and so does the printed command", async () => {
  const { engine } = engineWith(() => ({ history: historyOf({}) }));
  assertEquals((await engine.warmUp()).succeeded, ["read"]);
  const flags = engine.flagsOf({ ...TRIAL, cut: { waitMs: 5 } });
  assertEquals(
    [flags["real-time"], flags["wait"], "date" in flags],
    [true, "5", true],
  );
});
