/** Single short runs of fake nodes, alone and side by side. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import type { Capacity, Load } from "../../../../lib/tools/process/capacity.ts";
import { Dropped } from "../../../../lib/tools/search/engine.ts";
import type { ScriptedRun } from "../../../../lib/tools/search/programs/draw_run.ts";
import { createLiveRun } from "../../../../lib/tools/search/programs/live_run.ts";
import { playRun } from "../../../../lib/tools/search/programs/play_run.ts";
import { Runs } from "../../../../lib/tools/search/real_time/runs.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../../support/runner/fake_machine.ts";
import { optionsOf } from "../../../support/runner/records.ts";

const DEMANDS = { strict: false };
const echoes: FakeProgram = () => ({ echo }) => ({ echo });

function runOf(line: string, requests = 2, timeLimitMs = 200): ScriptedRun {
  const script = {
    requests: Array.from(
      { length: requests },
      (_, i) => ({ atMs: 10 * i, client: 0, seed: i }),
    ),
    faults: [],
  };
  return { ...optionsOf(line), timeLimitMs, recoveryMs: 0, script };
}

Deno.test("a run's suspects are the requests that its problem names, and the one that added a missing value", async () => {
  const forgetsSecond: FakeProgram = () => {
    const messages: unknown[] = [];
    return ({ type, message }) =>
      type === "read"
        ? { messages: messages.filter((_, i) => i !== 1) }
        : (messages.push(message), {});
  };
  const { result, suspects } = await playRun(
    runOf("3a", 6),
    DEMANDS,
    fakeMachine(forgetsSecond),
  );
  const second = result.history.filter(({ f }) => f === "add")[1]!;
  assertEquals(suspects, [second.index]);
});

Deno.test("each node may send 5,000 messages, 2,000 more per second, and those of a mesh", async () => {
  const outcomeAfter = async (count: number) => {
    const sends: FakeProgram = (node) => ({ echo }) => {
      for (; count > 0; count--) node.send("lin-tso", { type: "a" });
      return { echo };
    };
    return (await playRun(runOf("1", 2, 40), DEMANDS, fakeMachine(sends)))
      .result.outcome;
  };
  assertEquals(
    [await outcomeAfter(5104), await outcomeAfter(5105)],
    ["valid", "unknown"],
  );
});

Deno.test("a run shares its progress and its log, and ends when it is dropped", async () => {
  const live = createLiveRun();
  const drops: FakeProgram = (node) => async ({ echo }) => {
    await node.call("lin-tso", { type: "ts" });
    node.options.onLog!("a");
    live[0] = 1;
    return { echo };
  };
  const { result, logs } = await playRun(
    { ...runOf("1", 1), live },
    DEMANDS,
    fakeMachine(drops),
  );
  assertEquals(
    [
      result.failure,
      [...live],
      logs.map(({ node, text, atMs }) => [node, text, Math.round(atMs)]),
    ],
    ["it was dropped", [1, 36, 2], [["n0", "a", 2]]],
  );
});

Deno.test("a run may take ten times as long as a stall, but a stop of the whole process doesn't count", async () => {
  using clock = stopClock();
  const failureWith = async (gapMs: number) =>
    (await playRun(
      runOf("1", 1, 1000),
      DEMANDS,
      fakeMachine(echoes),
      () => clock.skip(gapMs),
      40_000,
    )).result.failure;
  assertEquals(
    await failureWith(39_999),
    "the run had not ended after 400 s of real time. Look for a loop that never ends. If the nodes are only slow, raise --stall-seconds",
  );
  assertEquals(await failureWith(40_000), undefined);
  assertEquals(await failureWith(20_000), undefined);
});

/** Plays two runs of one node, and returns the number of nodes at each start. */
async function nodesAtStarts(load: Load, processes: number, startMs = 0) {
  using clock = stopClock();
  const nodes: number[] = [];
  let loads = 0;
  const capacity = {
    processes,
    load() {
      // The first answer comes at once, while the first run still plays.
      return new Promise((resolve) =>
        ++loads === 1 ? resolve(load) : setTimeout(resolve, 0, load)
      );
    },
  } as Capacity;
  const runs = new Runs(capacity, () => {
    nodes.push(runs.nodes);
    clock.skip(startMs);
    return fakeMachine(echoes);
  }, new AbortController().signal);
  await Promise.all(
    [1, 2].map(() => runs.play(runOf("1"), DEMANDS, () => true)),
  );
  assertEquals(runs.nodes, 0);
  return nodes;
}

Deno.test("a second run starts beside the first only if the machine has room, and a busy one has rested", async () => {
  assertEquals(await nodesAtStarts("free", 2, 5), [1, 2]);
  assertEquals(await nodesAtStarts("busy", 2), [1, 2]);
  assertEquals(await nodesAtStarts("busy", 2, 5), [1, 1]);
  assertEquals(await nodesAtStarts("full", 2), [1, 1]);
  assertEquals(await nodesAtStarts("free", 1), [1, 1]);
});

Deno.test("a run that is no longer wanted is dropped, before or after its start, and lets the next one start", async () => {
  let starts = 0;
  const capacity = {
    processes: 1,
    load: () => Promise.resolve("free"),
  } as Capacity;
  const runs = new Runs(
    capacity,
    () => (starts++, fakeMachine(echoes)),
    new AbortController().signal,
  );
  await assertRejects(
    () => runs.play(runOf("1"), DEMANDS, () => false),
    Dropped,
  );
  await assertRejects(
    () => runs.play(runOf("1"), DEMANDS, (hasStarted) => !hasStarted),
    Dropped,
  );
  assertEquals(starts, 1);
});

Deno.test("a run that has used an earlier run's file may pass, but gets no verdict instead of a failure", async () => {
  const play = async (program: FakeProgram) => {
    const machine = {
      ...fakeMachine(program),
      findLeftoverFile: () => "/a.log",
    };
    return (await playRun(runOf("1"), DEMANDS, machine)).result;
  };
  assertEquals((await play(echoes)).outcome, "valid");
  const { outcome, findings, failure } = await play(() => () => ({ echo: 1 }));
  assertEquals([outcome, findings], ["unknown", []]);
  assertStringIncludes(failure!, "/a.log, which an earlier run had left");
});
