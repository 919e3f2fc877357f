/** A search ends although its runs are slow. */
import { assert, assertEquals } from "@std/assert";
import { cutRun } from "../../../../lib/tools/search/programs/cut_run.ts";
import {
  drawRun,
  type ScriptedRun,
} from "../../../../lib/tools/search/programs/draw_run.ts";
import { ProgramEngine } from "../../../../lib/tools/search/programs/engine.ts";
import { LIVE } from "../../../../lib/tools/search/programs/live_run.ts";
import { playRun } from "../../../../lib/tools/search/programs/play_run.ts";
import { Seeds } from "../../../../lib/tools/search/seeds.ts";
import { stepText } from "../../../../lib/tools/search/words.ts";
import { nextEventLoopTurn } from "../../../../lib/testing/unit/macrotask.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { assertMatch, read, sim } from "../../../support/search/fake_sim.ts";

const demands = { strict: false };
const wrongEcho: FakeProgram = () => () => ({ echo: "wrong" });

/** Returns an engine in which some runs start only once they are dropped, and the reasons why those ended. */
function withEndlessRuns(isEndless: (run: ScriptedRun) => boolean) {
  const { plan, space } = read("1 --bin BIN --seeds 3");
  const ends: (string | undefined)[] = [];
  const engine = new ProgramEngine(space, async (run) => {
    const waits = isEndless(run);
    while (waits && !run.live![LIVE.isDropped]) await nextEventLoopTurn();
    const program: FakeProgram = run.seed === 1
      ? () => ({ echo }) => ({ echo })
      : wrongEcho;
    const played = await playRun(run, demands, fakeMachine(program));
    if (waits) ends.push(played.result.failure);
    return played;
  });
  return { plan, engine, ends };
}

test("a failure drops the higher seeds that are running", async () => {
  const { plan, engine, ends } = withEndlessRuns(({ seed }) => seed === 3);
  const seeds = new Seeds(plan, engine);
  await seeds.run(2, () => {});
  assertEquals([seeds.failed, ends], [[2], ["it was dropped"]]);
});

test("shrinking drops its attempts when its time is over", async () => {
  using clock = stopClock();
  const { engine } = withEndlessRuns(({ skipsStacks }) => skipsStacks!);
  const found = await engine.play({ seed: 2, cut: {}, demands });
  const { signal } = new AbortController();
  const shrinking = engine.shrink(found, {
    maxMs: 45_000,
    signal,
    onAttempt() {},
  });
  await nextEventLoopTurn();
  assertEquals(engine.slowRun(), undefined);
  clock.skip(45_000);
  assertEquals(
    stepText("Shrinking", 45_000, engine.slowRun()),
    "Shrinking (45 s; seed 2 is at 0.0 s, 0 messages)",
  );
  const { small, isCutShort } = await shrinking;
  assert(isCutShort && small.result === found.result);
});

test("a slow run is shrunk before it is played again", async () => {
  using clock = stopClock();
  const { text, failed } = await sim(
    "1 --bin BIN --seed 1 --ops 20",
    () => () => (clock.skip(600), { echo: "wrong" }),
  );
  assertMatch(text, /Smallest failing run: 1 node, 1 request/);
  assertEquals(failed.filter(({ history }) => history.length === 20).length, 1);
});

test("a run in which virtual time only creeps on counts as stalled, and ends without a verdict", async () => {
  using clock = stopClock();
  const run = cutRun(drawRun(read("1 --bin BIN --ops 1").space, 1), {});
  const stalls = new Set<boolean>();
  const machine = fakeMachine((node) => async () => {
    for (;;) {
      await node.sleep(200);
      clock.skip(4000);
      stalls.add(node.options.checkForStall!());
    }
  });
  const { result } = await playRun(run, demands, machine, () => {}, 30_000);
  assertEquals([result.outcome, ...stalls], ["unknown", false, true]);
  assertMatch(result.failure!, /had not ended after 300 s/);
});
