/** The limits of one run of a search. */
import { assertEquals } from "@std/assert";
import type { Machine } from "../../../../lib/tools/process/machine.ts";
import { describeFlood } from "../../../../lib/tools/runner/flood.ts";
import type { TestRun } from "../../../../lib/tools/runner/run.ts";
import { drawRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import {
  createLiveRun,
  LIVE,
} from "../../../../lib/tools/search/programs/live_run.ts";
import { Supervisor } from "../../../../lib/tools/search/programs/supervisor.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { ManualScheduler } from "../../../support/runner/manual_scheduler.ts";
import { spaceOf } from "../made_up_runs.ts";

/** Supervises a run of five nodes. */
function supervise(stallMs: number, requests: number, messages = 0) {
  const time = new ManualScheduler();
  const live = createLiveRun();
  const events: string[] = [];
  const test = {
    progress: { nowMs: 7, messages, requests },
    cutShort: (reason: string) => events.push(reason),
    abandon: (reason: string) => events.push(`abandoned: ${reason}`),
  } as unknown as TestRun;
  const supervisor = new Supervisor(
    { ...drawRun(spaceOf("3b", [], 1), 1), live },
    time as unknown as Machine["time"],
    () => events.push(`progress at ${time.nowUs()}`),
    stallMs,
  );
  supervisor.start(test);
  const check = () => {
    const before = time.nowUs();
    return time.runUntil(() => time.nowUs() > before);
  };
  return { supervisor, live, events, check };
}

Deno.test("a run reports its progress every 50 ms, and is abandoned once the search drops it", async () => {
  const { live, events, check } = supervise(1000, 1, 9);
  await check();
  assertEquals([...live], [0, 7, 9]);
  live[LIVE.isDropped] = 1;
  await check();
  assertEquals(events, [
    "progress at 50000",
    "progress at 100000",
    "abandoned: it was dropped",
  ]);
});

Deno.test("each node may send 5000 messages, 2000 more per second, and those of a full mesh", async () => {
  const most = 5 * (5000 + 100 + 2 * 5 * 3);
  const within = supervise(1000, 3, most);
  await within.check();
  assertEquals(within.events, ["progress at 50000"]);
  const beyond = supervise(1000, 3, most + 1);
  await beyond.check();
  await beyond.check();
  assertEquals(beyond.events, [describeFlood(most + 1, 50)]);
});

Deno.test("a run may take ten times the stall limit in real time, and at least five minutes", async () => {
  for (const [stallMs, seconds] of [[20_000, 300], [40_000, 400]] as const) {
    using clock = stopClock();
    const { supervisor, events, check } = supervise(stallMs, 1);
    for (let spent = 0; spent < seconds; spent += 10) {
      clock.skip(10_000);
      await check();
    }
    assertEquals(supervisor.overtime, undefined);
    clock.skip(1);
    await check();
    await check();
    const reason =
      `the run had not ended after ${seconds} s of real time. Look for a loop that never ends. If the nodes are only slow, raise --stall-seconds`;
    assertEquals([supervisor.overtime, events.at(-1)], [reason, reason]);
  }
});

Deno.test("a stall counts neither the time before the first request, nor a stop of the whole process", async () => {
  const cases = [[1, 999, true], [0, 999, false], [1, 1000, false]] as const;
  for (const [requests, gapMs, counts] of cases) {
    using clock = stopClock();
    const { supervisor, check } = supervise(1000, requests);
    clock.skip(gapMs);
    await check();
    clock.skip(1);
    assertEquals(supervisor.isStalled, false);
    clock.skip(1);
    assertEquals(supervisor.isStalled, counts);
  }
});
