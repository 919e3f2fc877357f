/** `gyre sim --bin --real-time`, with nodes that are functions. */
import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import type { Load } from "../../../../lib/tools/process/capacity.ts";
import { system } from "../../../../lib/tools/system/system.ts";
import { Dropped } from "../../../../lib/tools/search/engine.ts";
import { cutRun } from "../../../../lib/tools/search/programs/cut_run.ts";
import { drawRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { RealTimeEngine } from "../../../../lib/tools/search/real_time/engine.ts";
import { Runs } from "../../../../lib/tools/search/real_time/runs.ts";
import { Seeds } from "../../../../lib/tools/search/seeds.ts";
import { UsageError } from "../../../../lib/util/command_line.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import {
  assertMatch,
  racing,
  read,
  ROOMY,
  sim,
} from "../../../support/search/fake_sim.ts";

const REAL = "--bin BIN --real-time";
const DEMANDS = { strict: false };
const NEVER = new AbortController().signal;

/** A broadcast node. `forgets` says whether a new one ignores all messages. */
const single = (forgets: (start: number) => boolean): FakeProgram => {
  let starts = 0;
  return () => {
    const messages: number[] = [];
    const isForgetful = forgets(starts++);
    return ({ type, message }) => {
      if (type === "read") return { messages };
      if (!isForgetful) messages.push(message);
      return {};
    };
  };
};

/** A broadcast node. `stalls` says whether a new one answers no read, as if the machine were too busy. */
const stalling = (stalls: (start: number) => boolean): FakeProgram => {
  let starts = 0;
  return (node) => {
    const [handle, isStalled] = [single(() => false)(node), stalls(starts++)];
    return (body, src) =>
      isStalled && body.type === "read"
        ? new Promise(() => {})
        : handle(body, src);
  };
};

/** A machine whose run is set up at once, and then lasts until it is dropped. */
function endless() {
  const machine = fakeMachine(single(() => false));
  const sleep = machine.time.sleep.bind(machine.time);
  machine.time.sleep = (ms) => ms < 10_000 ? sleep(ms) : new Promise(() => {});
  return machine;
}

test("real time: a failure shrinks, and the verdict says how often it came again", async () => {
  const { code, text, files } = await sim(`3a ${REAL}`, single(() => true));
  assertEquals(code, 1);
  assertMatch(text, /\nSmallest failing run: 1 node, 1 request, no faults\n/);
  assertMatch(text, /\nThis run failed again in 10 of 10 attempts\.\n/);
  assertMatch(text, /Repeat: sim 3a --bin BIN --seed \d --real-time --only/);
  assertEquals(JSON.parse(files[2]!).virtualMs, undefined);
});

test("real time: a failure that a delay could explain is only a hint if it doesn't come again", async () => {
  const once = stalling((start) => start === 0);
  const { code, text } = await sim(`3a ${REAL} --seeds 5`, once);
  assertEquals(code, 0);
  assertMatch(text, /^All 5 seeds passed.*\nHint: in seed 1, one run failed/);
});

test("real time: a data race counts although its run's failure doesn't come again", async () => {
  const once = stalling((start) => start === 0);
  let starts = 0;
  const { text } = await sim(
    `3a ${REAL} --seed 1 --shrink-seconds 0`,
    (node) => (starts++ === 0 ? racing(once) : once)(node),
  );
  assertMatch(text, /^Seed 1 fails: n0 has a data race/);
});

test("real time: a failure without evidence of a delay counts at once", async () => {
  const once = single((start) => start === 0);
  const { text } = await sim(`3a ${REAL} --seeds 5 --shrink-seconds 0`, once);
  assertMatch(text, /^Seed 1 of 5 fails: n0 is missing/);
});

test("real time: a failure that no delay excuses counts at once", async () => {
  let [starts, ids] = [0, 0];
  const once: FakeProgram = () => {
    const repeats = starts++ === 0;
    return () => ({ id: repeats ? "same" : ids++ });
  };
  const line = `2 ${REAL} --nodes 1 --seeds 5 --shrink-seconds 0`;
  assertMatch((await sim(line, once)).text, /^Seed 1 of 5 fails: .*"same"/);
});

test("real time: a smaller run that fails only among other attempts is not reported", async () => {
  const { space } = read(`3a ${REAL}`);
  const crowded = stalling((start) => start <= 10 || runs.maxNodes > 20);
  const runs: Runs = new Runs(ROOMY, () => fakeMachine(crowded), NEVER);
  const engine = new RealTimeEngine(space, runs);
  const found = await engine.play({ seed: 1, cut: {}, demands: DEMANDS });
  const limits = { maxMs: Infinity, signal: NEVER, onAttempt() {} };
  assert((await engine.shrink(found, limits)).small === found);
});

test("real time: the other runs stop when one fails, before it is repeated", async () => {
  const { space, plan } = read(`3a ${REAL} --seeds 30`);
  const nodesAtStarts: number[] = [];
  const runs: Runs = new Runs(ROOMY, () => {
    const isLast = nodesAtStarts.push(runs.nodes) >= 30;
    return isLast ? fakeMachine(stalling(() => true)) : endless();
  }, NEVER);
  const seeds = new Seeds(plan, new RealTimeEngine(space, runs));
  assertEquals((await seeds.run(30, () => {}))?.seed, 30);
  assertEquals([nodesAtStarts[29], runs.nodes], [30, 0]);
  assert(Math.max(...nodesAtStarts.slice(30)) <= 20);
});

for (
  const [processes, load, expected] of [[3, "free", 3], [9, "full", 1]] as const
) {
  test(`real time: a ${load} machine with room for ${processes} nodes runs ${expected}`, async () => {
    const run = cutRun(drawRun(read(`3a ${REAL}`).space, 1), {});
    const controller = new AbortController();
    let [looks, starts] = [0, 0];
    const look = async (): Promise<Load> => {
      await ROOMY.load();
      if (++looks === 20) controller.abort();
      return load;
    };
    const open = () => {
      if (++starts > expected) controller.abort();
      return endless();
    };
    const runs = new Runs({ processes, load: look }, open, controller.signal);
    await Promise.all(
      Array.from(
        { length: 5 },
        () => assertRejects(() => runs.play(run, DEMANDS, () => true), Dropped),
      ),
    );
    assertEquals([starts, runs.nodes], [expected, 0]);
  });
}

test("real time: an interrupted search has no verdict", async () => {
  const { code, text } = await sim(`3a ${REAL}`, single(() => false), 4);
  assertEquals(code, 130);
  assertMatch(text, /^Interrupted after \d passed seeds?\.$/);
});

test("real time: faults of clocks are refused, or named if all faults are asked for", () => {
  const drift = () => read(`3b ${REAL} --faults loss,drift`);
  assertThrows(drift, UsageError, "can't cause the fault drift");
  const { space, warnings } = read(`3b ${REAL} --faults all`);
  assertEquals(space.faults.at(-1), "crash");
  const missing = system.hasSignals
    ? "drift and wall-clock"
    : "drift, wall-clock and pause";
  assertMatch(warnings.join(), RegExp(`no ${missing} faults`));
});

test("real time: it is chosen where virtual time lacks native programs, and one line says so", () => {
  const lack = { reason: "this is a Mac", step: "use Linux" };
  const { isRealTime, plan, warnings } = read("1 --bin BIN", lack);
  assertEquals([isRealTime, plan.offersRealTime], [true, false]);
  const faults = system.hasSignals
    ? ""
    : " The runs have no drift, wall-clock and pause faults.";
  assertEquals(warnings, [
    `running in real time, as this is a Mac. A seed repeats only the requests and faults.${faults}`,
  ]);
  assertEquals(read("1 --bin BIN").isRealTime, false);
});
